rows() { # FILE: prints the name and status of each mirror topic or link in a list
  awk -v link="$link" '{{rows.awk}}' "$1" || { grep -e ^Error -e ^Exception "$1" | show; return 1; }
}
