accepted() { # sets the topics aside that $answer rejects, which the exit code of the command does not show
  awk "$objects"'
    {{accepted.awk}}' "$answer" > "$work/rejected" || return
  while read -r name why; do
    set_aside "$name" "rejected: $name: $why" 'Remove the cause of each rejection, and run this script again. Or list again, and make a new plan.' || return
  done < "$work/rejected"
}
