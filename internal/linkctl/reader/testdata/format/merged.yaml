%YAML 1.2
# For each ClusterLink.
---
# What is written counts for more than what is merged, wherever it stands.
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: merged
  annotations: &common
    acl.sync.ms: "1000"
    topic.config.sync.ms: "2000"
    consumer.offset.sync.ms: "3000"
spec:
  sourceKafkaCluster: {bootstrapEndpoint: "broker-a.example.com:9092"}
  consumerGroupFilters:
    - &all {name: "*", patternType: LITERAL, filterType: INCLUDE}
    - {<<: *all, name: app, filterType: EXCLUDE}
  configs:
    consumer.offset.sync.ms: "4000"
    <<: *common
    acl.sync.ms: "5000"
...
%YAML 1.2
%TAG ! tag:example.com,2026:
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: last}
