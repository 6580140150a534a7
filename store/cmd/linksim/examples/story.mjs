// The example of linksim's README. Start linksim, and run: node story.mjs
const base = "http://127.0.0.1:8090";
const east = "/kafka/v3/clusters/lkc-east", west = "/kafka/v3/clusters/lkc-west";

async function send(method, path, body) {
  const response = await fetch(base + path, {
    method,
    headers: { Authorization: "Basic " + btoa("key:secret"), "Content-Type": "application/json" },
    body: body && JSON.stringify(body),
  });
  const text = await response.text();
  if (!response.ok) throw Object.assign(new Error(text), { status: response.status });
  return text && JSON.parse(text);
}
const mirror = () => send("GET", east + "/links/demo/mirrors/orders?include_state_transition_errors=true");

await send("POST", "/control/reset");
await send("POST", west + "/topics", { topic_name: "orders" });
await send("POST", east + "/links/demo/mirrors", { source_topic_name: "orders" });
await send("POST", "/control/produce?cluster=lkc-west&topic=orders&n=10");
await send("POST", "/control/settle");
console.log((await mirror()).mirror_status);

await send("POST", "/control/cut?from=lkc-east&to=lkc-west");
await send("POST", east + "/links/demo/mirrors:promote", { mirror_topic_names: ["orders"] });
await send("POST", "/control/step");
const waiting = await mirror();
console.log(waiting.mirror_status + ": " + waiting.mirror_state_transition_errors[0].error_message);
await send("POST", east + "/links/demo/mirrors:failover", { mirror_topic_names: ["orders"] });
await send("POST", "/control/settle");
console.log((await mirror()).mirror_status);

await send("POST", "/control/faults", { on: { what: "listKafkaLinks" }, status: 429 });
await send("GET", east + "/links").catch((error) => console.log(error.status));
