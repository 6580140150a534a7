ids() { # LINK: prints its id, its other cluster and its own in the list of links, with a semicolon after each
  awk -v link="$1" -F "'" '{{ids.awk}}' "$work/here"
}
