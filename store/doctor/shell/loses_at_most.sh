loses_at_most() { # 'NUMBER...', one for each of $names: fails if the dry run in $answer counts more for one of $left
  # shellcheck disable=SC2086 # $1 is a list of numbers
  set -- $1
  awk -v names="$names" -v limits="$*" -v left="$left" "$objects"'
    {{loses_at_most.awk}}' "$answer"
}
