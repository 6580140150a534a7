still_broken() { # LINK COMMAND...: empties $left and fails, unless the command still lists the outage
  [ -n "$left" ] || return 0
  link=$1
  shift
  if "$@" > "$answer" && rows "$answer" > "$work/links"; then
    grep -qxF -e "$link ACTIVE" "$work/links" || return 0
    say "link $link works again, so a promote would lose no records. List it again, and make a new plan."
  fi
  left=
  return 1
}
