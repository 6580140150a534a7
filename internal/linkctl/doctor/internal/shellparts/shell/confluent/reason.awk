# Prints the errors of a mirror topic.
member("error_code") != "" { sub(/^[^{]*[{]/, ""); gsub(/[ \n]+/, " "); sub(/ $/, ""); found = found (found == "" ? "" : ";") $0 }
END { print (found != "" ? "reason on " at ":" found : at " lists no error for it: it may still be copying records, or wait for consumers") }
