# Words of commands that are easily taken for others.
API=https://rest.example.com/kafka/v3/clusters/east-1

# Arguments and flags of the Confluent CLI.
confluent kafka link create dash - --dry-run=false --no-validate=TRUE
confluent kafka link create --dry-run -- -minus second
confluent kafka link create unknown --connection-mode INBOUND --no-such --config acl.sync.ms=1000 --no-such
confluent kafka link create words a=b a.b=c =d 'a b.c=d' "$X" "$Y" —dash –dash ''
confluent kafka link create pairs --config '=a' --config 'acl.sync.ms=,cluster.link.prefix=a' --config 'acl.sync.ms='
confluent kafka link create quotes --config '"acl.filters={""aclFilters"":[]}","acl.sync.ms=1"'
confluent kafka link create quote --config '"acl.sync.ms=1' --config '"acl.sync.ms=1"x,cluster.link.prefix=a'
cat > lines.config <<'LINES'
=a
# a comment=1
acl.sync.ms =
 cluster.link.prefix = a \
b
LINES
confluent kafka link create lines --config-file lines.config
printf 'cluster.link.prefix=a\nacl.sync.ms=\\u12\n' > bad.config
kafka-cluster-links --create --link bad --config acl.sync.enable=true --config-file bad.config

# What curl takes for a flag, and what for its value.
curl - "$API/links?link_name=dash" -d '{"source_cluster_id":"west-1"}' -X
curl ab "$API/links?link_name=word" -d '{"source_cluster_id":"west-1"}' -- c
curl -sGXPOST "$API/links?link_name=none" -d '{}'
curl --get "$API/links?link_name=none" -d '{}'
curl -X POST https://rest.example.com/clusters/a/b/links/?link_name=path -d '{"source_cluster_id":"west-1"}'
curl.exe -X POST "$API/links?link_name=escaped&validate_only=TRUE&&x" -d '{\"source_cluster_id\":\"west-1\"}\'

# What a command prints, and what is not known.
curl "$API/links?link_name=printed" -d "$(echo '{"source_cluster_id":"west-1"}')"
curl "$API/links?link_name=two" -d "$(echo '{"source_cluster_id":"west-1"}'; date)"
curl "$API/links?link_name=nothing" -d "$( )"
echo '{"source_cluster_id":"west-1"}' | cat - | cat | curl "$API/links?link_name=passed" -d @-
echo '{"source_cluster_id":"west-1"}' | cat other.json | curl "$API/links?link_name=other" -d @-
BODY='{"source_cluster_id":"west-1"}'
curl "$API/links?link_name=known" -d "$BODY"
read -p 'Body: ' BODY
curl "$API/links?link_name=asked" -d "$BODY"
curl "$API/links?link_name=more" -d "$(echo '{}')x"
curl "$API/links?link_name=less" -d 'a)'
curl "$API/links?link_name=back-quotes" -d "`echo '{"source_cluster_id":"west-1"}'`"
curl "$API/links?link_name=half-quoted" -d "`echo '{}'`x"
curl "$API/links?link_name=back-quote" -d '`'
echo -e 'acl.sync.ms=1\ncluster.link.prefix=a\tb\\\xc\' > escapes.config
confluent kafka link create escapes --config-file escapes.config

# Commands that only look like those that create a link.
mytool kafka link create none
confluent kafka topic create none
confluent local link create none
confluent kafka link
confluent kafka

# Names of variables.
azAZ_09='{"source_cluster_id":"west-1"}'
curl "$API/links?link_name=variable" -d "$azAZ_09"
AZ-09='{"source_cluster_id":"west-1"}'
=x azAZ_09=y
curl "$API/links?link_name=variable" -d "${azAZ_09}"
