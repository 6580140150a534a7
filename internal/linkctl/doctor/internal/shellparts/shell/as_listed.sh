as_listed() { # LINK VARIABLE 'NAME/STATUS/TIME...': fails unless the topics are as listed; then the link gets no step
  if states; then
    differs=$(awk '{{first_unlisted.awk}}' "$work/states") || return
    # shellcheck disable=SC2086,SC2116 # echo joins the lines of $3 with single spaces
    [ -n "$differs" ] || [ -z "$3" ] || differs=$(awk -v stamps="$(echo $3)" "$objects"'
      {{other_status_time.awk}}' "$work/here") || return
    [ -n "$differs" ] || return 0
    say "link $1 of $here gets no step: $differs, so the listing is old or of another cluster."
    say "  List the links and the topics again, and make a new plan. Or set $2 to the id of the listed link."
  fi
  wrong="${wrong:- }$1 "
  return 1
}
