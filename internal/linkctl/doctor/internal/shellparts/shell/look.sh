look() { # FUNCTION: reads the lists that it makes
  kill -0 $$ 2> /dev/null || exit 1 # the shell that started this one was ended
  # shellcheck disable=SC1007 # the values are meant to be empty
  seen= there=
  rm -f "$work/here" "$work/there" "$work/topics"
  "$1" || { grep -hs -e Error -e Exception "$work/here" "$work/there" | show; return 1; }
  case $wrong in *" $link "*) say "  not run, because link $link has failed its check"; return 1 ;; esac
  rows "$work/here" > "$work/rows" || return
  if [ -f "$work/there" ]; then
    echo there >> "$work/rows"
    rows "$work/there" >> "$work/rows" || return
  fi
  seen=1
}
