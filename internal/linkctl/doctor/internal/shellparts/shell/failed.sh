has_failed() { is "$1" 'FAILED FAILED/* */FAILED'; } # STATE: that status never ends by itself
set_failed_aside() { # NAME STATE
  hint="A FAILED topic does not go on by itself. List $here for linkctl doctor, which says what to do, and make a new plan."
  if is "$2" '*/FAILED'; then
    hint="A FAILED topic on $there may have records that exist only there. Save them, delete that topic,"
    hint="$hint and create it again as a mirror topic of link $link. Then run this script again."
  fi
  set_aside "$1" "$(tell "$1" "$2")" "$hint"
}
