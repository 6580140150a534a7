# Turns a config with any value into one line of the tool's file, or fails.
# Kafka's tools read a properties file of Java, in ISO 8859-1.
/[^\t\r -~]/ { print "the tool would change a letter of a value that is not ASCII" > "/dev/stderr"; exit 1 } { gsub(/\\/, "&&"); gsub(/\r/, "\\r"); printf "%s%s", (NR > 1 ? "\\n" : ""), $0 } END { print ""; if (!NR) exit 1 }
