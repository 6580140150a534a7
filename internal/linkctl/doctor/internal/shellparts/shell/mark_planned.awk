# Reads planned names and states. Prints each state with 1 if its topic is planned, otherwise with 0.
FILENAME == ARGV[1] { planned[$1] = 1; next } { print $0, ($1 in planned) }
