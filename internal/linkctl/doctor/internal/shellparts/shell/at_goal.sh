at_goal() { # STATE 'PATTERN...' 'LISTED STATUS...': notes those of $names, and the listed topics that match a pattern, with another state
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  printf '%s\n' $names >> "$work/known" && cp "$work/known" "$work/planned" || return
  while read -r name state && [ -n "$state" ]; do # up to the topics of the other cluster
    if is "$name" "$2"; then printf '%s\n' "$name"; fi
  done < "$work/rows" > "$work/selected" || return
  names="$names $(cat "$work/selected")"
  states || return
  awk '{{mark_planned.awk}}' "$work/planned" "$work/states" > "$work/last" || return
  while read -r name state planned; do
    if [ -z "$names" ] || [ "$state" = "$1" ]; then
      continue
    elif [ "$planned" = 1 ] || is "${state%/*}" "$3"; then
      tell "  not at the goal: $name" "$state"
    else
      say "$(tell "  not selected, because the listing has no topic with its status: $name" "$state")"
    fi
  done < "$work/last" >> "$work/missing"
}
