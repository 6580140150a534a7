# Prints the largest lag in the description of a topic, or "unknown" unless each partition has one. Fails if the input
# is no description.
member("partition_mirror_lag") != "" {
  lag = member("partition_mirror_lag"); rows++
  if (lag !~ /^[0-9]/) unknown = 1; else if (lag + 0 > most) most = lag + 0
}
/^[ \r\n]*\[[ \r\n]*\][ \r\n]*$/ { unknown = 1 }
END {
  if (!rows && !unknown) exit 1
  if (unknown || rows < partitions + 0) print "unknown"; else printf "%.0f\n", most
}
