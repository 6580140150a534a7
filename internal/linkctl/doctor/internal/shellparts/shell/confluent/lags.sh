listed_lags() { # FILE: prints the name, the largest lag and the number of partitions of each mirror topic in a list
  awk "$objects"'
    {{listed_lags.awk}}' "$1"
}
confirm_lag() { # FUNCTION TOPIC PARTITIONS: corrects $lag by the description of the topic, because a list has 0 for an unknown lag
  if "$1" "$2" < /dev/null > "$answer" && described=$(awk -v partitions="$3" "$objects"'
    {{described_lag.awk}}' "$answer"); then
    lag=$described
  else
    say_once "  warning: the description of $2 can't be read, so its listed lag decides. A list shows an unknown lag as 0."
  fi
}
lists_lags() { # FUNCTION: fails if the description of each ACTIVE topic, selected or not, has no partition
  side=here
  while read -r name state; do
    [ -n "$state" ] || side=there
    [ "$state" = ACTIVE ] || continue
    "$1_describe_$side" "$name" < /dev/null > "$answer" || return 0
    ! grep -q partition_mirror_lag "$answer" || return 0
  done < "$work/rows"
  return 1
}
