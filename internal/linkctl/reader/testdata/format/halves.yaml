apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata: {name: grüße}
spec: {name: Spec_Name, sourceInitiatedLink: {linkMode: Source}, sourceKafkaCluster: {tls: {enabled: true, secretRef: own}}, destinationKafkaCluster: {bootstrapEndpoint: "kafka.west.example.com:9092", clusterID: cluster-west, authentication: {type: mtls}, tls: {enabled: true, secretRef: "ü", ignoreTrustStoreConfig: true}}, mirrorTopics: []}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: Spec_Name
spec:
  sourceInitiatedLink:
    linkMode: Destination
  sourceKafkaCluster:
    bootstrapEndpoint: kafka.east.example.com:9092
    clusterID: cluster-east
    authentication:
      type: scram
      jaasConfig: {secretRef: x}
  configs:
    connection.mode: INBOUND
    connection.mode: INBOUND
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: both
spec:
  sourceInitiatedLink: {linkMode: Bidirectional,
    connectionMode: Outbound}
  sourceKafkaCluster:
    kafkaRestClassRef:
      name: far
    bootstrapEndpoint: "far:9092"
    authentication:
      type: plain
      jaasConfig:
        secretRef: far-creds
  destinationKafkaCluster:
    authentication: {type: plain, jaasConfigPassThrough: {secretRef: near-creds}}
    tls: {enabled: false}
  aclFilters:
  - resourceFilter: {resourceType: any, patternType: any}
    accessFilter:
      operation: any
      permissionType: any
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: broken
spec
  configs: {}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: last
spec:
  configs: {link.mode: BIDIRECTIONAL, connection.mode: INBOUND}
  sourceKafkaCluster: {clusterID: cluster-far}
