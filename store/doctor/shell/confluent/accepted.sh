accepted() { # fails if $answer rejects a topic, which the exit code of the command does not show
  awk "$objects"'
    {{accepted.awk}}' "$answer"
}
