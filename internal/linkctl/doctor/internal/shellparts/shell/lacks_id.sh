lacks_id() { # LINK VARIABLE: says what the check of a link lacks, and fails; then it gets no step
  case $wrong in *" $1 "*) return 1 ;; esac
  say "link $1 gets no step: no listing has its ids, and $2 is not set. Another cluster may have the same names."
  say "  Run this for the cluster whose topics you listed: {{list_links.txt}}"
  say "  Add the output to the listings, and make a new plan. Or set the ids in it as the top of this script says."
  wrong="${wrong:- }$1 "
  return 1
}
