# Prints the name, the largest lag and the number of partitions of each mirror topic that is listed with partitions.
{ gsub(/[\047,\r]/, "") }
/^Topic: / { topic = $2 }
$1 == "Partition:" {
  if ($2 + 1 > partitions[topic]) partitions[topic] = $2 + 1
  for (i = 3; i < NF; i++) if ($i == "Lag:" && $(i + 1) ~ /^[0-9]+$/) {
    known[topic]++
    if ($(i + 1) + 0 > most[topic]) most[topic] = $(i + 1) + 0
  }
}
END { for (topic in partitions) print topic, (known[topic] < partitions[topic] ? "unknown" : sprintf("%.0f", most[topic])), partitions[topic] }
