same_time() { # 'NAME/STATUS/TIME...': empties $left and fails if its topics have got their listed status anew
  [ -n "$left" ] || return 0
  # shellcheck disable=SC2086 # $1 is a list of words, and set -f is on
  set -- $1
  if differs=$(awk -v stamps="$*" "$objects"'
    {{other_status_time.awk}}' "$work/here"); then
    [ -n "$differs" ] || return 0
    say "$differs than in the listing, so this script may be from an earlier outage. List it again, and make a new plan."
  fi
  left=
  return 1
}
