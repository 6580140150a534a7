choose() { # 'DUE...' 'DONE...': puts those of $names into $left that are due; another state fails it, until a change has begun
  # shellcheck disable=SC1007 # the values are meant to be empty
  left= unexpected= skipped=0
  states || return
  while read -r name state; do
    if is "$state" "$1"; then
      left=${left:+$left }$name
      # Only a failover is due in FAILED and in other states.
      [ "$state" != FAILED ] || [ "$1" = FAILED ] ||
        printf '%s\n' "  warning: $name had FAILED, so the logs may differ. Compare it with its source before a failback." >> "$work/hints" || return
    elif is "$state" "$2"; then
      skipped=$((skipped + 1)) example="$name $state"
    elif is "$state" 'NONE*'; then
      not_listed "$name"
    elif has_failed "$state"; then
      set_failed_aside "$name" "$state" || return
    elif [ -n "$begun" ]; then # the others must not stay half done
      set_aside "$name" "$(tell "$name" "$state"), but the plan expects $1" 'List it again, and make a new plan.' || return
    else
      say "$(tell "$name" "$state"), but the plan expects $1. List it again, and make a new plan."
      unexpected=1
    fi
  done < "$work/states"
  # shellcheck disable=SC2086 # $example is a name and a state
  [ "$skipped" = 0 ] || say "  skipped $skipped, which this step need not change: $(tell $example)"
  begun=${begun:-$left}
  [ -z "$unexpected" ]
}
