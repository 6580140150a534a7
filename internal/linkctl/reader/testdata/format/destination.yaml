# Orders go from east to west.
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: orders
  namespace: west
spec:
  destinationKafkaCluster:
    kafkaRestClassRef: {name: west-rest}
  sourceKafkaCluster:
    bootstrapEndpoint: kafka.east.example.com:9071
    kafkaRestClassRef:
      name: east-rest
    authentication:
      type: plain
      jaasConfig:
        secretRef: east-creds
    tls:
      enabled: true
      secretRef: east-tls
  mirrorTopicOptions:
    prefix: east-
    autoCreateTopics:
      enabled: true
      topicFilters:
      - filterType: INCLUDE
        name: orders
        patternType: PREFIXED
  consumerGroupFilters:
  - {filterType: INCLUDE, name: "*", patternType: LITERAL}
  configs:
    acl.sync.enable: true
    consumer.offset.sync.ms: "1000"
    topic.config.sync.ms:
    acl.sync.ms: [1]
    ssl.endpoint.identification.algorithm: &none ""
    local.ssl.endpoint.identification.algorithm: *none
  mirrorTopics:
  - name: east-orders
    sourceTopicName: orders
    state: ACTIVE
---
kind: Secret
metadata: {name: ClusterLink}
