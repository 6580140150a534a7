reason() { # FUNCTION TOPIC CLUSTER: prints the errors that keep a topic pending
  if "$1" "$2" > "$answer"; then
    awk -v at="$3" "$objects"'
      {{reason.awk}}' "$answer" >&2
  fi
}
