# Reads rows, existing topics and names. Prints the names that exist and have no row, in lines for --topics.
FILENAME == ARGV[1] { listed[$1] = 1; next }
FILENAME == ARGV[2] { exists[$1] = 1; next }
$1 in listed || !($1 in exists) { next }
length(batch $1) > 6000 { print batch; batch = "" }
{ batch = batch (batch == "" ? "" : ",") $1 }
END { if (batch != "") print batch }
