# Prints the name, the largest lag and the number of partitions of each mirror topic in a list.
member("mirror_status") != "" {
  lag = member("max_per_partition_mirror_lag"); sub(/[ \r]+$/, "", lag)
  print member("mirror_topic_name"), (lag ~ /^[0-9]+$/ ? lag : "unknown"), member("num_partition") + 0
}
