say() { printf '%s\n' "$*" >&2; }
step() { # NUMBER TEXT
  step="step $1 of $total"
  say "$step: $2"
}
go_on() { failed=${failed:-$step}; } # notes a failure that ends the script later
finish() { # removes the files, and prints the summary
  missing=$(sort -u "$work/missing") || finished=
  rm -rf "$work"
  if [ "${failed:-$step}" != "$step" ]; then
    say "NOT DONE: it failed in $failed, and went on up to $step. It has not waited for the results."
  elif [ -z "$finished" ]; then
    say "NOT DONE: it failed in $step."
  elif [ -n "$missing" ] || [ "$left_out" != 0 ]; then
    say "NOT DONE: no step has failed, but not all that was selected is done. List it again, and make a new plan."
    finished=
  else
    say "Done: $result."
  fi
  [ -z "$missing" ] || say "$missing"
  remarks
  [ -n "$finished" ] || exit 1
}
# shellcheck disable=SC1007 # the values are meant to be empty
step='the checks before the steps' failed= finished= wrong=
work=$(mktemp -d) # only you can read it
answer=$work/answer configs=$work/configs
: > "$work/missing"
trap finish EXIT
trap 'exit 1' HUP INT PIPE TERM
