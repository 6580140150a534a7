accepted() { # prints $answer, and fails if it has an error
  awk '{{accepted.awk}}' "$answer"
}
