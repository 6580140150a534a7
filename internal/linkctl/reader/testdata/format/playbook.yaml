- name: Link the clusters
  hosts: localhost
  tasks:
    - ansible.builtin.uri:
        url: "{{ rest }}/kafka/v3/clusters/{{ west_id }}/links?link_name=west"
        method: POST
        body_format: json
        body:
          source_cluster_id: "{{ east_id }}"
          configs:
            - {name: bootstrap.servers, value: "east.example.com:9092"}
            - name: acl.sync.ms
              value: 5000
    - uri:
        url: https://rest.example.com/kafka/v3/clusters/lkc-west/links?link_name=texted
        method: post
        body: '{"source_cluster_id": "lkc-east", "configs": []}'
    - uri: {url: "{{ rest }}/clusters/c/links?link_name=looked-up", method: POST, body: "{{ lookup('file', 'west.json') }}"}
    - uri: {url: "{{ rest }}/clusters/c/links?link_name=from-file", method: POST, src: west.json}
    - uri: {url: "{{ rest }}/clusters/c/links/west/mirrors:pause", method: POST, body: {mirror_topic_names: [orders]}}
    - uri: {url: "https://example.com/health"}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: old-words
spec:
  sourceKafkaCluster: {clusterID: east, bootstrapEndpoint: "east.example.com:9092"}
  configs:
    consumer.offset.sync.enable: on
    acl.sync.enable: "off"
    cluster.link.prefix: y
