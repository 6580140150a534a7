#!/bin/bash
PORTO=porto-1.example.com:9092
cat > lisbon.properties <<END
bootstrap.servers=lisbon-1.example.com:9092
topics.include=stock
groups.include=shop
acls.include=TOPIC;stock
END
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --create --mirror lisbon-to-porto --mirror-config lisbon.properties
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --describe --mirror lisbon-to-porto --json
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --pause --mirror lisbon-to-porto --topics stock
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --resume --mirror lisbon-to-porto --topics stock
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --stop --mirror lisbon-to-porto --topics stock
bin/kafka-cluster-mirrors.sh --bootstrap-server "$PORTO" --delete --mirror lisbon-to-porto
