# What scripts do to links and mirror topics that are there.
confluent kafka mirror list --link west
confluent kafka mirror state-transition-error orders --link west --cluster lkc-1
confluent kafka mirror describe
confluent kafka mirror create --link west --mirror-topic orders
confluent kafka mirror create orders more --link west
confluent kafka mirror resume orders --link west --dry-run=false
confluent kafka link describe west
confluent kafka link list --cluster lkc-1
confluent kafka link list
confluent kafka link config update west --config acl.sync.ms=6000 --config cluster.link.prefix=a
confluent kafka link configuration list west
confluent kafka link update west stray --config changes.config
confluent kafka link update --config-file changes.config
cat > changes.config <<LINES
acl.sync.ms=7000
LINES
confluent kafka link update west --config-file changes.config
confluent kafka link update west --config changes.config
confluent kafka link use west
confluent kafka mirror use orders
confluent environment mirror list

kafka-mirrors --describe --topics orders,payments --links west --bootstrap-server b.example.com:9092
kafka-mirrors --list --link west
kafka-mirrors --create --mirror-topic orders --link-name west
kafka-mirrors --create --source-topic orders --link west stray
kafka-mirrors --stop --topics orders --validate-only
kafka-mirrors --failover --mirror-topic orders --link west
kafka-mirrors --resume
kafka-mirrors --pause=false --topics orders
kafka-cluster-links --describe --link west
kafka-cluster-links --list
kafka-cluster-links --alter --link-name west --add-config-file changes.config --delete-config 'acl.filters, acl.sync.ms'
kafka-cluster-links --alter --link west --add-config-file other.config
kafka-cluster-links --delete --link west
kafka-configs --describe --entity-type cluster-links --entity-name west --bootstrap-server b.example.com:9092
kafka-configs --alter --entity-type cluster-links --entity-name west --add-config-file changes.config stray
kafka-configs --describe --cluster-link west --add-config acl.sync.ms=1
kafka-configs --alter --entity-type topics --entity-name orders --add-config retention.ms=1

API=https://rest.example.com/kafka/v3/clusters/lkc-1
curl -X POST "$API/links/west/mirrors/" -d '{"source_topic_name":"orders","replication_factor":3,"configs":[{"name":"retention.ms","value":"1"}]}'
curl -X POST https://rest.example.com/kafka/v3/clusters/lkc-1/links/west/mirrors/ -d '{"source_topic_name":"orders","mirror_topic_name":"west.orders","replication_factor":3,"configs":[{"name":"retention.ms","value":"1"}]}'
curl -X POST "https://rest.example.com/kafka/v3/clusters/lkc-1/links/a%zz/mirrors:promote?validate_only=TRUE" -d '{"mirror_topic_name_pattern":"orders.*"}'
curl -X POST "https://rest.example.com/kafka/v3/clusters/lkc-1/links/%ff/mirrors:promote?validate_only=1;2" -d @other.json
curl -G "https://rest.example.com/kafka/v3/clusters/lkc-1/links/west/mirrors" -d mirror_status=ACTIVE
curl -X PATCH "https://rest.example.com/kafka/v3/clusters/lkc-1/links/west" -d '{}'
curl -X PUT "https://rest.example.com/kafka/v3/clusters/lkc-1/links/west/configs/acl.sync.ms" -d '{"value":6000}'
curl -X PUT "https://rest.example.com/kafka/v3/clusters/lkc-1/links/west/configs:alter" -d '{"data":[{"name":"acl.sync.ms","operation":"DELETE"},{"name":"acl.sync.ms","value":"1"}'
curl "https://rest.example.com/kafka/v3/clusters/lkc-1/links/west/more/than/that"
curl "https://rest.example.com/kafka/v3/clusters"

# Names that are those of commands, too.
confluent kafka mirror pause kafka-mirrors --link west
confluent kafka mirror create kafka-mirrors --link west
confluent kafka mirror list --link kafka-mirrors
confluent kafka link describe kafka-mirrors
kafka-mirrors --pause --link kafka-mirrors
kafka-configs --alter --cluster-link kafka-mirrors --add-config acl.sync.ms=1
