add_unlisted() { # COMMAND... --topics: adds those of $names that $work/here lacks; only this shows STOPPED ones
  rows "$work/here" > "$work/rows" || return
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  if [ -f "$work/topics" ]; then cp "$work/topics" "$work/exist"; else printf '%s\n' $names > "$work/exist"; fi || return
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  printf '%s\n' $names | awk '
    {{unlisted_batches.awk}}' "$work/rows" "$work/exist" - > "$work/batches" || return
  while read -r batch; do
    # shellcheck disable=SC2145 # the value is joined to the last argument, --topics
    if "$@=$batch" < /dev/null > "$work/more" && ! grep -q -e '^Error' -e '^Exception' "$work/more"; then
      cat "$work/more" >> "$work/here" || return
    else # they stay unlisted, which must not be taken for deleted
      say "  not described: $batch: $(cat "$work/more")"
      [ ! -f "$work/topics" ] || return
    fi
  done < "$work/batches"
}
