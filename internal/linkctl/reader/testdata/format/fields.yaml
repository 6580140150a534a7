# Fields that are misspelt, in the wrong place, or of the wrong kind.
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: misspelt
spec:
  sourceKafkaCluster:
    bootstrapEndpoints: broker-a.example.com:9092
    clusterId: west
    authentication:
      type: oauth
      oauth:
        secretRef: west-oauth
        configuration:
          tokenEndpointUri: https://idp.example.com/token
    tls:
      enabled: true
  mirrorTopic:
    - name: orders
  mirrorTopicOptions:
    autoCreateTopic: {enabled: true}
  linkMode: SOURCE
  config: {acl.sync.ms: "5000"}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: kinds
spec:
  sourceKafkaCluster: west
  sourceInitiatedLink: Source
  mirrorTopics: orders
  configs:
    - name: link.mode
      value: SOURCE
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: pass-through
spec:
  sourceKafkaCluster:
    bootstrapEndpoint: broker-a.example.com:9092
    clusterID: west
    authentication:
      type: plain
      jaasConfigPassThrough:
        secretRef: west-jaas
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: oauth-alone
spec:
  sourceKafkaCluster:
    bootstrapEndpoint: broker-a.example.com:9092
    clusterID: west
    authentication:
      type: oauth
      oauth:
        configuration: {scope: kafka}
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: mirrors-at-the-source
spec:
  sourceInitiatedLink:
    linkMode: Source
  destinationKafkaCluster:
    bootstrapEndpoint: broker-b.example.com:9092
    clusterID: east
  mirrorTopics:
    - name: orders
