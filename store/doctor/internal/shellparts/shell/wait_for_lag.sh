wait_for_lag() { # 'DUE...' FUNCTION here|there MOST: waits while a lag falls, until each of $names that is due has at most MOST, or is set aside
  tries=0 polls=0 describes=all
  : > "$work/asked" && : > "$work/lowest" && : > "$work/behind" || return
  while :; do
    look "$2" && states && find_behind "$@" || return
    if [ ! -s "$work/behind" ]; then
      [ "$describes" != all ] || return 0
      describes=all # the lags of the other topics may have become unknown meanwhile
      continue
    fi

    fell=$(awk -v to="$work/next" '
      {{lowest_lags.awk}}' "$work/lowest" "$work/behind") && mv "$work/next" "$work/lowest" || return
    [ -z "$fell" ] || tries=0
    if [ "$tries" -ge 59 ]; then
      leave_behind "$@" || return
      describes=all
      continue
    fi

    if [ $((polls % 3)) = 0 ]; then
      read -r name state lag < "$work/behind"
      say "  waiting for a lag of at most $4 in $(grep -c . "$work/behind") of the topics, whose sources stay writable: the lag of $name is $lag"
    fi
    if [ "$tries" != 0 ]; then
      cut -d ' ' -f 1,2 "$work/behind" > "$work/waiting" && ask_why "$2" reasons || return
    fi
    tries=$((tries + 1)) polls=$((polls + 1)) describes=behind
    sleep 5 || return
  done
}
find_behind() { # the same arguments: writes the name, state and lag of each due topic whose lag is too large or unknown
  listed_lags "$work/$3" > "$work/lags" && awk '
    {{with_lags.awk}}' "$work/lags" "$work/behind" "$work/states" > "$work/next" || return
  while read -r name state lag partitions was_behind; do
    is "$state" "$1" || continue
    # Each description costs a command, so during the wait it is only for the topics that are waited for.
    if [ "$describes" = all ] || [ "$was_behind" = 1 ]; then
      if [ "$lag" = unknown ] || [ "$lag" -le "$4" ]; then confirm_lag "$2_describe_$3" "$name" "$partitions" || return; fi
    fi
    { [ "$lag" != unknown ] && [ "$lag" -le "$4" ]; } || printf '%s\n' "$name $state $lag" || return
  done < "$work/next" > "$work/behind"
}
leave_behind() { # the same arguments: sets those topics aside
  at=$here
  [ "$3" = here ] || at=$there
  say "gave up after five minutes in which no lag has fallen"
  while read -r name state lag; do
    hint="Stop or slow the producers, and run this script again. To accept a longer time without writes, plan with a higher --max-lag."
    [ "$lag" != unknown ] || hint="An unknown lag meets no --max-lag. Find out why $at does not copy every partition, and run this script again."
    set_aside "$name" "not reversed: the lag of $name on $at is $lag, and --max-lag is $4; its source stays writable" "$hint" || return
  done < "$work/behind"
}
