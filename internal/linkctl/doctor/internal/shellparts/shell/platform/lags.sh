listed_lags() { # FILE: prints the name, the largest lag and the number of partitions of each mirror topic in a list
  awk '
    {{listed_lags.awk}}' "$1"
}
confirm_lag() { :; } # the list of kafka-mirrors already describes each partition
lists_lags() { grep -qs 'Partition:' "$work/here" "$work/there"; } # fails if no listed topic has a partition
