reason() { # FUNCTION TOPIC CLUSTER: prints the errors of a mirror topic in one line
  if "$1" "$2" < /dev/null > "$answer"; then
    awk -v at="$3" "$objects"'
      {{reason.awk}}' "$answer"
  else
    printf '%s\n' "$3 does not tell the reason"
  fi
}
