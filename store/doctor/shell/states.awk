# Reads rows and names, and prints each name with its state. A row of one word begins those of the other cluster.
FILENAME != ARGV[1] { print $1, ($1 in here ? here[$1] : "NONE") ($1 in there ? "/" there[$1] : ""); next }
NF == 1 { other = 1; next }
!other { here[$1] = $2 }
other && $2 != "STOPPED" { there[$1] = $2 }
