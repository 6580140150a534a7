# Reads listed lags, the topics that were behind, and states. Prints each state with its lag, its number of partitions,
# and 1 if the topic was behind.
FILENAME == ARGV[1] { lags[$1] = $2 " " $3; next }
FILENAME == ARGV[2] { behind[$1] = 1; next }
NF == 2 { print $0, ($1 in lags ? lags[$1] : "unknown 0"), ($1 in behind) }
