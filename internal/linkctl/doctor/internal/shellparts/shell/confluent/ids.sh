ids() { # LINK: prints its id and its other clusters in the list of links, with a semicolon after each
  awk -v link="$1" "$objects"'{{ids.awk}}' "$work/here"
}
