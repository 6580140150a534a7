kafka-cluster-mirrors --bootstrap-server porto:9092 --create --mirror m
kafka-cluster-mirrors --bootstrap-server porto:9092 --create --mirror 'to porto' --mirror-config none.properties
kafka-cluster-mirrors --bootstrap-server porto:9092 --recover --mirror m
kafka-cluster-mirrors --bootstrap-server porto:9092 --start --stop --mirror m --topics stock
kafka-cluster-mirrors --bootstrap-server porto:9092 --list --failed
kafka-cluster-mirrors --bootstrap-server porto:9092 --pause --mirror m --topics stock
kafka-cluster-mirrors --bootstrap-server porto:9092 --delete --mirror m
kafka-cluster-mirrors --bootstrap-server porto:9092 --start --mirror n --topics stock
kafka-cluster-mirrors --bootstrap-server porto:9092 --describe
kafka-cluster-mirrors --bootstrap-server porto:9092 --stop --mirror n --topics stock
kafka-cluster-mirrors --bootstrap-server porto:9092 --resume --mirror n --topics stock
