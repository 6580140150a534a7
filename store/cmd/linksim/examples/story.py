# The example of linksim's README. Start linksim, and run: python3 story.py
import base64
import json
import urllib.error
import urllib.request

BASE = "http://127.0.0.1:8090"
EAST, WEST = "/kafka/v3/clusters/lkc-east", "/kafka/v3/clusters/lkc-west"
LOGIN = "Basic " + base64.b64encode(b"key:secret").decode()

def send(method, path, body=None):
    data = None if body is None else json.dumps(body).encode()
    headers = {"Authorization": LOGIN, "Content-Type": "application/json"}
    request = urllib.request.Request(BASE + path, data, headers, method=method)
    with urllib.request.urlopen(request) as response:
        return json.loads(response.read() or "null")

def mirror():
    return send("GET", EAST + "/links/demo/mirrors/orders?include_state_transition_errors=true")

send("POST", "/control/reset")
send("POST", WEST + "/topics", {"topic_name": "orders"})
send("POST", EAST + "/links/demo/mirrors", {"source_topic_name": "orders"})
send("POST", "/control/produce?cluster=lkc-west&topic=orders&n=10")
send("POST", "/control/settle")
print(mirror()["mirror_status"])

send("POST", "/control/cut?from=lkc-east&to=lkc-west")
send("POST", EAST + "/links/demo/mirrors:promote", {"mirror_topic_names": ["orders"]})
send("POST", "/control/step")
waiting = mirror()
print(waiting["mirror_status"] + ": " + waiting["mirror_state_transition_errors"][0]["error_message"])
send("POST", EAST + "/links/demo/mirrors:failover", {"mirror_topic_names": ["orders"]})
send("POST", "/control/settle")
print(mirror()["mirror_status"])

send("POST", "/control/faults", {"on": {"what": "listKafkaLinks"}, "status": 429})
try:
    send("GET", EAST + "/links")
except urllib.error.HTTPError as error:
    print(error.code)
