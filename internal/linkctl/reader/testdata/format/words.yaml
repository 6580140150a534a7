kind: List
metadata: {name: ClusterLink}
--- # a list that has none
kind: ClusterLink
apiVersion: platform.confluent.io/v1beta1
items:
- kind: ClusterLink
metadata: {name: !!str 5}
spec:
  sourceKafkaCluster:
    clusterID: [a]
    authentication: {type: {a: b}}
    tls: {enabled: "FALSE", secretRef: tls}
  mirrorTopicOptions: ~
  mirrorTopics: []
  configs: !!map
    acl.sync.ms: !!str 5000
    acl.sync.enable: !!str true
    acl.filters: !!str ""
    cluster.link.prefix: |-
      a
      ---b
    5: .5
    true: 0x1F
    topic.config.sync.ms: .inf
---	
kind: ClusterLink
apiVersion: platform.confluent.io/v1beta1
metadata: {name: 2024}
spec:
  name: true
  sourceInitiatedLink: {linkMode: Both}
  bidirectionalLink: {linkMode: Bidirectional}
  sourceKafkaCluster:
    clusterID: ""
    bootstrapEndpoint: [a]
    kafkaClusterRef: {name: west, kind: x}
    kafkaRestClassRef: {name: rest}
    authentication: {type: digest, jaasConfig: {directoryPathInContainer: /mnt/jaas}}
    tls: {enabled: false, secretRef: tls}
  destinationKafkaCluster:
    clusterID: east
    authentication: {type: mtls}
    tls: {secretRef: own, ignoreTrustStoreConfig: "True"}
  mirrorTopics:
  - {name: orders, state: "${STATE}"}
  - {name: payments, state: "", configs: {a: b}}
  - {sourceTopicName: x, state: FAIL, replicationFactor: [3]}
  - orders
  consumerGroupFilters: [{a: 1}, 2, ~]
  configs:
    connection.mode: " INBOUND "
    link.mode: SOURCE
---
kind: ClusterLink
apiVersion: platform.confluent.io.example.com/v1
metadata: {name: other-group}
---
kind: ClusterLink
apiVersion: platform.confluent.io
metadata: {name: {a: b}}
spec: [a]
---
kind: ClusterLink
apiVersion: platform.confluent.io/v1beta1
metadata: {name: alias}
spec: {configs: *none}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
spec:
  configs:
    ? [a]
    : b
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: &a {name: tagged}
spec:
  configs: {acl.sync.enable: !!str *a}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
spec:
  configs: {acl.sync.enable: !!str [a]}
