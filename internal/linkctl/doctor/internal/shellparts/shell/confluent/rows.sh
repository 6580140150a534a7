rows() { # FILE: prints the name and status of each mirror topic or link in a list
  awk "$objects"'
    {{rows.awk}}' "$1"
}
