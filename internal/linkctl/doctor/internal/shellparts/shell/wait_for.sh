wait_for() { # 'STATE...' FUNCTION ['OPTION...']: waits up to five minutes until each of $names has one of the states, or is set aside
  # new: a topic may be listed late. link: the name is that of a link. failed, reasons: these can show that a wait is in vain.
  options=" ${3:-} " tries=0 said='' before=0
  : > "$work/asked"
  while :; do
    look "$2" || return
    states || return
    waiting=0 all=0 first=
    while read -r name state; do
      all=$((all + 1))
      if is "$state" "$1"; then
        continue
      elif ! is "$options" '*new*' && is "$state" 'NONE*'; then
        not_listed "$name"
      elif is "$options" '*failed*' && has_failed "$state"; then
        set_failed_aside "$name" "$state" || return
      else
        waiting=$((waiting + 1)) first=${first:-$name $state}
        printf '%s\n' "$name $state"
      fi
    done < "$work/states" > "$work/waiting"
    [ "$waiting" != 0 ] || return 0

    # shellcheck disable=SC2086 # $first is a name and a state
    progress="$waiting of $all: $(tell $first)"
    if [ "$tries" -ge 59 ]; then
      say "gave up after five minutes, waiting for $progress"
      ! is "$options" '*link*' && give_up "$2"
      return
    fi
    # shellcheck disable=SC2015 # it prints if either test fails
    [ "$progress" = "$said" ] && [ $((tries % 6)) != 0 ] || say "  waiting for $progress (try $((tries + 1)) of 60)"
    said=$progress tries=$((tries + 1))

    # Each topic costs a command, so it asks only while none finishes. If no reason can end the wait, it begins after 30 s.
    if [ "$waiting" = "$before" ] && ! is "$options" '*link*' && { is "$options" '*reasons*' || [ "$tries" -gt 6 ]; }; then
      ask_why "$2" "$options" || return
    fi
    before=$waiting
    sleep 5 || return
  done
}
give_up() { # FUNCTION: sets the waiting topics aside, with the reasons of the first ones
  asked=0
  while read -r name state; do
    asked=$((asked + 1)) at=$here why=
    case $state in */ACTIVE | */PAUSED) ;; */*) at=$there ;; esac
    if [ "$asked" -le 3 ]; then
      case $state in NONE* | STOPPED*) ;; *) why="; $(reason "$1_errors_here" "$name" "$here")" ;; esac
      case $state in */*) why="$why; $(reason "$1_errors_there" "$name" "$there")" ;; esac
    fi
    hint="List $at for linkctl doctor, which says what to do. Then run this script again: it goes on from here."
    case $state in *PENDING_SYNCHRONIZE* | *PENDING_MIRROR*)
      hint="$hint Nobody can write to a topic during its reversal. To give that up, try to pause the topic where the reversal was requested."
      ;;
    esac
    set_aside "$name" "after five minutes, $(tell "$name" "$state")$why" "$hint" || return
  done < "$work/waiting"
}
