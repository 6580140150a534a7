kafka-cluster-links --create --link east-west --bootstrap-server east.example.com:9092 --config-file link.properties
