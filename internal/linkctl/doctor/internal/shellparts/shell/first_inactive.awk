# Reads rows and names. Prints the first topic that is not ACTIVE, with its state.
FILENAME == ARGV[1] { listed[$1] = 1; if (first == "" && $2 != "ACTIVE") first = $1 " " $2; next }
first == "" && NF && !($1 in listed) { first = $1 " NONE" }
END { print first }
