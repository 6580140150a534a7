# As an editor of Windows saves it.
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: west
spec:
  sourceKafkaCluster:
    bootstrapEndpoint: "é.example.com:9092" # remark
  configs:
    acl.sync.ms: 5000
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: east
