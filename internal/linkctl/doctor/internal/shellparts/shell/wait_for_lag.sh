wait_for_lag() { # 'DUE...' FUNCTION here|there MOST: waits while a lag falls, until each of $names that is due has at most MOST, or is set aside
  tries=0 polls=0
  : > "$work/asked" && : > "$work/lowest" && : > "$work/small" && : > "$work/behind" || return
  while :; do
    look "$2" && states && find_behind "$@" || return
    [ -s "$work/behind" ] || return 0

    fell=$(awk -v to="$work/next" '
      {{lowest_lags.awk}}' "$work/lowest" "$work/behind") && mv "$work/next" "$work/lowest" || return
    [ -z "$fell" ] || tries=0
    if [ "$tries" -ge 12 ]; then # the clients of all topics are stopped meanwhile
      leave_behind "$@"
      return
    fi

    if [ $((polls % 3)) = 0 ]; then
      read -r name state lag < "$work/behind"
      say "  waiting for a lag of at most $4 in $(grep -c . "$work/behind") of the topics, whose sources stay writable: the lag of $name is $lag"
    fi
    if [ "$tries" != 0 ]; then
      cut -d ' ' -f 1,2 "$work/behind" > "$work/waiting" && ask_why "$2" reasons || return
    fi
    tries=$((tries + 1)) polls=$((polls + 1))
    sleep 5 || return
  done
}
find_behind() { # the same arguments: writes the name, state and lag of each due topic whose lag is too large or unknown
  listed_lags "$work/$3" > "$work/lags" && awk '
    {{with_lags.awk}}' "$work/lags" "$work/small" "$work/behind" "$work/states" > "$work/next" && : > "$work/small" || return
  while read -r name state lag partitions was; do
    is "$state" "$1" || continue
    # Each description costs a command, so a topic gets no second one while its listed lag stays small.
    if [ "$lag" = unknown ] || { [ "$was" != small ] && [ "$lag" -le "$4" ]; }; then
      confirm_lag "$2_describe_$3" "$name" "$partitions" || return
    fi
    [ "$lag" = unknown ] || has_lags=$2
    if [ "$lag" != unknown ] && [ "$lag" -le "$4" ]; then
      printf '%s\n' "$name" >> "$work/small" || return
    else
      [ "$was" = behind ] || say "  $name waits: its lag is $lag"
      printf '%s\n' "$name $state $lag" || return
    fi
  done < "$work/next" > "$work/behind"
}
leave_behind() { # the same arguments: sets those topics aside
  at=$here
  [ "$3" = here ] || at=$there
  say "gave up after a minute in which no lag has fallen"
  if_unknown="Find out why $at does not copy every partition, and run this script again."
  if [ "${has_lags:-}" != "$2" ] && ! lists_lags "$2"; then
    if_unknown="No topic has a listed lag. If the link is down or paused, mend that, and run this script again."
    if_unknown="$if_unknown If $at never lists lags, plan with --max-lag any: nobody can write until the backlog is copied."
  fi
  while read -r name state lag; do
    hint="Stop or slow the producers, and run this script again. To accept a longer time without writes, plan with a higher --max-lag."
    [ "$lag" != unknown ] || hint=$if_unknown
    set_aside "$name" "not reversed: the lag of $name on $at is $lag, and --max-lag is $4; its source stays writable" "$hint" || return
  done < "$work/behind"
}
