wait_for() { # 'STATE...' FUNCTION [new]: waits up to five minutes until each of $names has one of the states
  tries=0 said=
  while :; do
    look "$2" || return
    states || return
    waiting=0 all=0 first=
    while read -r name state; do
      all=$((all + 1))
      if is "$state" "$1"; then
        continue
      elif [ -z "${3:-}" ] && is "$state" 'NONE*'; then # only a new one may be listed later
        not_listed "$name"
        continue
      fi
      waiting=$((waiting + 1)) first=${first:-$name $state}
    done < "$work/states"
    [ "$waiting" != 0 ] || return 0

    # shellcheck disable=SC2086 # $first is a name and a state
    progress="$waiting of $all: $(tell $first)"
    if [ "$tries" -ge 59 ]; then
      # shellcheck disable=SC2086 # $first is a name and a state
      give_up "$2" $first
      return 1
    fi
    # shellcheck disable=SC2015 # it prints if either test fails
    [ "$progress" = "$said" ] && [ $((tries % 6)) != 0 ] || say "  waiting for $progress (try $((tries + 1)) of 60)"
    said=$progress tries=$((tries + 1))
    sleep 5 || return
  done
}
give_up() { # FUNCTION NAME STATE
  say "gave up after five minutes, waiting for $progress"
  at=$here
  case $3 in PENDING*) reason "$1_errors_here" "$2" "$here" ;; esac
  case $3 in
  */PENDING*) at=$there; reason "$1_errors_there" "$2" "$there" ;;
  */ACTIVE | */PAUSED) ;;
  */*) at=$there ;;
  esac
  say "List $at for linkctl doctor, which says what to do. Then run this script again: it goes on from here."
}
