# Reads listed lags, the topics whose lag was small, those that were behind, and states. Prints each state with its lag,
# its number of partitions, and "small", "behind" or nothing.
FILENAME == ARGV[1] { lags[$1] = $2 " " $3; next }
FILENAME == ARGV[2] { was[$1] = "small"; next }
FILENAME == ARGV[3] { was[$1] = "behind"; next }
NF == 2 { print $0, ($1 in lags ? lags[$1] : "unknown 0"), was[$1] }
