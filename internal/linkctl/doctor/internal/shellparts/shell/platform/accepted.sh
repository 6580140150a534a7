accepted() { # prints $answer, and fails if it has an error
  : > "$work/rejected" # the tool does not name the topic of an error in a known form
  show < "$answer" && awk '{{accepted.awk}}' "$answer"
}
