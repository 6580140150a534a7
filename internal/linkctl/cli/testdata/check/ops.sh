# Links under names that may be secrets, and what is done to them.
confluent kafka link create Zq7TopSecretXy12 --cluster lkc-b --source-cluster lkc-a --source-bootstrap-server a.example.com:9092 --config cluster.link.prefix=w.
confluent kafka mirror create orders --cluster lkc-b --link Zq7TopSecretXy12 --mirror-topic x.orders
curl https://rest.example.com/kafka/v3/clusters/lkc-b/links?link_name=west&validate_only=true -X POST -d '{"source_cluster_id":"lkc-a"}'
kafka-cluster-links --create --link "" --bootstrap-server b.example.com:9092 --config bootstrap.servers=a.example.com:9092
