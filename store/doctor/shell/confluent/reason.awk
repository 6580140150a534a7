# Prints the errors of a pending topic.
member("error_code") != "" { sub(/^[^{]*[{]/, ""); gsub(/[ \n]+/, " "); print "  reason on " at ":" $0; found = 1 }
END { if (!found) print "  " at " lists no error for it: it may still be copying records, or wait for consumers" }
