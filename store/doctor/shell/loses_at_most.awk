# Fails if a dry run has no count for one of left, or a count above its limit.
member("messages_truncated") ~ /^[0-9]/ { lost[member("mirror_topic_name")] += member("messages_truncated") }
END {
  split(limits, limit, " ")
  for (i = split(names, list, " "); i > 0; i--) most[list[i]] = limit[i]
  for (i = split(left, list, " "); i > 0; i--) {
    name = list[i]
    if (name in lost && lost[name] <= most[name] + 0) continue
    printf "%s would lose %s records, but only %s were accepted. Stop its producers, count again, and make a new plan.\n",
      name, (name in lost ? sprintf("%.0f", lost[name]) : "an unknown number of"), most[name] > "/dev/stderr"
    bad = 1
  }
  exit bad
}
