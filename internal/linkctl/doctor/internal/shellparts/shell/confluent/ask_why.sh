ask_why() { # FUNCTION 'OPTION...': prints the new reasons of ten more waiting topics; with the option reasons, sets those aside that would wait for ever
  [ $((tries % 6)) != 0 ] || [ "$(wc -l < "$work/asked")" -lt "$(wc -l < "$work/waiting")" ] || : > "$work/asked"
  awk 'FILENAME == ARGV[1] { asked[$1] = 1; next } !($1 in asked) && n++ < 10' "$work/asked" "$work/waiting" > "$work/next" || return
  cat "$work/next" >> "$work/asked" || return
  while read -r name state; do
    case $state in
    NONE* | STOPPED) continue ;;
    STOPPED/* | PENDING_MIRROR/*) side=there at=$there ;;
    *) side=here at=$here ;;
    esac
    why=$(reason "$1_errors_$side" "$name" "$at") on="--cluster ${at#cluster }"
    case $why in 'reason on '*) say_once "  $name waits; $why" || return ;; esac
    is "$2" '*reasons*' || continue

    failover="confluent kafka mirror failover --link $link $on -- $name"
    case $why in
    *'{{Diverged}}'*)
      hint="Nothing of $name was cut. To make it writable again: $failover"
      if [ "$side" = there ] && "$1_withdraw" "$name" < /dev/null > "$answer" && ! grep -q -E '"error_message": *"[^"]|"error_code": *"?-?[1-9]' "$answer"; then
        hint="Nothing of $name was cut, and its restore was withdrawn, so it becomes writable on $at"
      fi
      hint="$hint. Compare both topics, and decide which to keep. Save the records that only the other one has."
      hint="$hint This prints those on $at: confluent kafka topic consume --from-beginning --print-key --print-offset $on -- $name."
      hint="$hint Then delete the topic that you don't keep, and create it again as a mirror topic of link $link. If that is the one on $at, run this script again."
      ;;
    *'"{{LossProved}}:'* | *'"{{LossSuspected}}:'* | *'"{{Incomplete}}'* | *'STOPPED: '*'{{NotCopied}}'* | *'STOPPED: '*'{{HasDeleted}}'*)
      hint="$name is incomplete on $at, so no promotion or reversal ends. To make it writable as it is: $failover"
      [ "$side" = here ] ||
        hint="$name is incomplete on $at. Save the records that only it has, delete it there, create it again as a mirror topic, and run this script again."
      ;;
    *) continue ;;
    esac
    set_aside "$name" "$(tell "$name" "$state"); $why" "$hint" || return
  done < "$work/next"
}
