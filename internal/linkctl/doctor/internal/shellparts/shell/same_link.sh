same_link() { # LINK ID OTHER OWN [optional]: fails unless the list of links has it with these ids of link and clusters; then it gets no step
  case $wrong in *" $1 "*) return 1 ;; esac
  equal=${5:-} differs=
  if [ -n "$seen" ] && ids "$1" > "$work/ids" && IFS=';' read -r id other own rest < "$work/ids"; then
    compare "its id" "${id:-none}" "$2"
    compare "its other cluster" "$other" "$3"
    compare "its own cluster" "$own" "$4"
    [ -z "$equal" ] || [ -n "$differs" ] || return 0
  elif [ -n "$seen" ]; then
    differs="; there is no such link"
  fi
  say "link $1 of $here is not shown to be the one that the plan means$differs. Check the variables, or list it again and make a new plan."
  wrong="${wrong:- }$1 "
  return 1
}
compare() { # WHAT 'FOUND...' EXPECTED; an empty one is unknown
  case $3 in '') return 0 ;; esac
  case " $2 " in
  *" $3 "*) equal=1 ;;
  *[!\ ]*) differs="$differs; $1 is $2, not $3" ;;
  esac
}
