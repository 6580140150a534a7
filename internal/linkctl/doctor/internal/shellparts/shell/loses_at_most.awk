# Prints those of left that are not set aside. Fails if a dry run has no count for one of them, or one above its limit.
member("messages_truncated") ~ /^[0-9]/ { lost[member("mirror_topic_name")] += member("messages_truncated") }
END {
  split(limits, limit, " ")
  for (i = split(names, list, " "); i > 0; i--) most[list[i]] = limit[i]
  n = split(left, list, " ")
  for (i = 1; i <= n; i++) {
    name = list[i]
    if (index(" " aside " ", " " name " ")) continue
    printf "%s%s", (kept++ ? " " : ""), name
    if (name in lost && lost[name] <= most[name] + 0) continue
    printf "%s would lose %s, but only %s were accepted. Stop its producers, count again, and make a new plan.\n",
      name, (name in lost ? sprintf("%.0f record%s", lost[name], (lost[name] == 1 ? "" : "s")) : "an unknown number of records"), most[name] > "/dev/stderr"
    bad = 1
  }
  exit bad
}
