ids() { # LINK: prints its id and its other clusters in the list of links, with a semicolon after each
  link=$1 awk "$objects"'{{ids.awk}}' "$work/here"
}
