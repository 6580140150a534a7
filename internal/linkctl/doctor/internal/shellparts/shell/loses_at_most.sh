loses_at_most() { # 'NUMBER...', one for each of $names: drops the rejected ones of $left, and fails if the dry run in $answer counts more for another
  # shellcheck disable=SC2086 # $1 is a list of numbers
  set -- $1
  left=$(awk -v names="$names" -v limits="$*" -v left="$left" -v aside="$(cut -d ' ' -f 1 "$work/rejected" | tr '\n' ' ')" "$objects"'
    {{loses_at_most.awk}}' "$answer")
}
