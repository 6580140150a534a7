show() { # copies its input to standard error, without the characters that control a terminal
  LC_ALL=C awk '{{printable.awk}}' >&2
}
say() { printf '%s\n' "$*" | show; }
say_once() { grep -qsxF -e "$1" "$work/said" || { say "$1" && printf '%s\n' "$1" >> "$work/said"; }; }
step() { # NUMBER TEXT
  step="step $1 of $total"
  say "$step: $2"
}
go_on() { failed=${failed:-$step}; } # notes a failure that ends the script later
set_aside() { # NAME TEXT HINT: the topic gets no further step, and the script fails at its end
  printf '%s\n' "$1" >> "$work/aside" && printf '  %s\n' "$2" >> "$work/missing" && printf '  hint: %s\n' "$3" >> "$work/hints"
}
finish() { # removes the files, and prints the summary
  missing=$(sort -u "$work/missing") || finished=
  hints=$(sort -u "$work/hints") || finished=
  rm -rf "$work"
  if [ "${failed:-$step}" != "$step" ]; then
    say "NOT DONE: it failed in $failed, and went on up to $step. It has not waited for the results."
  elif [ -z "$finished" ] && [ -n "$begun" ]; then
    say "NOT DONE: it failed in $step. A request may have taken effect all the same. Unless a message asks for a new plan, run this script again: it goes on from here."
  elif [ -z "$finished" ]; then
    say "NOT DONE: it failed in $step."
  elif [ -n "$missing" ] || [ "$left_out" != 0 ]; then
    say "NOT DONE: it ran all steps, but not all that was selected is done. Unless a hint says more: list it again, and make a new plan."
    finished=
  else
    say "Done: $result."
  fi
  [ -z "$missing" ] || say "$missing"
  [ -z "$hints" ] || say "$hints"
  remarks
  [ -n "$finished" ] || exit 1
}
# shellcheck disable=SC1007 # the values are meant to be empty
step='the checks before the steps' failed= finished= wrong= begun=
work=$(mktemp -d) # only you can read it
answer=$work/answer configs=$work/configs
: > "$work/missing"
: > "$work/hints"
: > "$work/aside"
trap finish EXIT
trap 'exit 1' HUP INT PIPE TERM
