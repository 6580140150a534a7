# The link from orders to analytics, and one that waits.
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: orders
spec:
  sourceKafkaCluster:
    clusterID: lkc-orders
    bootstrapEndpoint: orders.example.com:9092
    authentication:
      type: plain
      jaasConfig:
        secretRef: orders-login
  destinationKafkaCluster:
    kafkaRestClassRef:
      name: analytics
  configs:
    link.fetcher.max.lagging.partitions: 5
    acl.sync.ms: "5000x"
    boostrap.servers: "orders.example.com:9092"
    sasl.password: hunter2-orders
---
apiVersion: apps/v1
kind: Deployment
---
apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: orders-back
spec:
  sourceInitiatedLink:
    linkMode: Destination
  sourceKafkaCluster:
    bootstrapEndpoint: analytics.example.com:9092
    clusterID: lkc-analytics
  configs:
    consumer.offset.sync.enable: "yes"
    # linkctl:ignore unknown-key, unknown-kez
    owner.team: "orders"
