kafka-cluster-links --create --link a --bootstrap-server b.example.com:9092 --cluster-id clu-a --config bootstrap.servers=a.example.com:9092
