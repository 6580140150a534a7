# Reads the lowest lags so far, and the topics that are behind. Writes the lowest lags to the file to, and prints the
# topics that have a new one.
FILENAME == ARGV[1] { lowest[$1] = $2; next }
$3 != "unknown" && (!($1 in lowest) || $3 + 0 < lowest[$1] + 0) { lowest[$1] = $3; print $1 }
END { printf "" > to; for (name in lowest) print name, lowest[name] > to }
