states() { # writes the state of each of $names that is not set aside: its status or NONE, then /STATUS if the other cluster mirrors it
  [ -n "$seen" ] || return
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  set -- $names
  names=$*
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  printf '%s\n' $names >> "$work/known" || return
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  printf '%s\n' $names | awk '
    {{states.awk}}' "$work/aside" "$work/rows" - > "$work/states"
}
is() { # STATE 'PATTERN...'
  for pattern in $2; do
    # shellcheck disable=SC2254 # it is meant as a pattern
    case $1 in $pattern) return 0 ;; esac
  done
  return 1
}
tell() { # NAME STATE: prints them in words
  case $2 in
  */*) printf '%s\n' "$1 is ${2%/*} on $here, and ${2#*/} on $there" ;;
  *) printf '%s\n' "$1 is $2 on $here${there:+, and not mirrored on $there}" ;;
  esac | sed 's/ is NONE on / is not listed on /'
}
not_listed() { # NAME: notes that a topic can't reach the goal
  printf '%s\n' "  not listed: $1 is no mirror topic of link $link on $here" >> "$work/missing"
}
