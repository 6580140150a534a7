apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: orders
spec:
  sourceKafkaCluster:
    clusterID: lkc-orders
    bootstrapEndpoint: orders.example.com:9092
  destinationKafkaCluster:
    kafkaRestClassRef:
      name: analytics
  mirrorTopics:
    - name: orders
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: returns
spec:
  sourceKafkaCluster:
    clusterID: lkc-returns
    bootstrapEndpoint: returns.example.com:9092
  destinationKafkaCluster:
    kafkaRestClassRef:
      name: analytics
  mirrorTopics:
    - name: orders
