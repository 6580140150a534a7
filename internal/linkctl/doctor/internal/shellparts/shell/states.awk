# Reads the topics that were set aside, rows and names. Prints each other name with its state. A row of one word begins
# those of the other cluster.
FILENAME == ARGV[1] { aside[$1] = 1; next }
FILENAME != ARGV[2] { if (!($1 in aside)) print $1, ($1 in here ? here[$1] : "NONE") ($1 in there ? "/" there[$1] : ""); next }
NF == 1 { other = 1; next }
!other { here[$1] = $2 }
other && $2 != "STOPPED" { there[$1] = $2 }
