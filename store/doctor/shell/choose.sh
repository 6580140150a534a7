choose() { # 'DUE...' 'DONE...': puts those of $names into $left that are due; fails if one is in another state
  # shellcheck disable=SC1007 # the values are meant to be empty
  left= unexpected= skipped=0
  states || return
  while read -r name state; do
    if is "$state" "$1"; then
      left=${left:+$left }$name
    elif is "$state" "$2"; then
      skipped=$((skipped + 1)) example="$name $state"
    elif is "$state" 'NONE*'; then
      not_listed "$name"
    else
      say "$(tell "$name" "$state"), but the plan expects $1. List it again, and make a new plan."
      unexpected=1
    fi
  done < "$work/states"
  # shellcheck disable=SC2086 # $example is a name and a state
  [ "$skipped" = 0 ] || say "  skipped $skipped, which this step need not change: $(tell $example)"
  [ -z "$unexpected" ]
}
