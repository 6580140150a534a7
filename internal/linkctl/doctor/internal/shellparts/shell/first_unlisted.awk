# Reads states, and names the first topic that is not listed.
$2 == "NONE" { print $1 " is no mirror topic of it"; exit }
