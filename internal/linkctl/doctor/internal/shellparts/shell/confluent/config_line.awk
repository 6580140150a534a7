# Turns a config with any value into one line of the tool's file, or fails.
# The confluent command replaces \n, \r and \t, and has no way to keep these pairs. It joins a line that ends in a
# backslash with the next.
/\\[nrt]/ { print "the confluent command would change a backslash in a value" > "/dev/stderr"; exit 1 } { gsub(/\r/, "\\r"); printf "%s%s", (NR > 1 ? "\\n" : ""), $0 } END { print " "; if (!NR) exit 1 }
