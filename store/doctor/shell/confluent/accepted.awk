# Fails if an answer is empty or has an error.
member("error_message") != "" && !/has already stopped its mirror/ { gsub(/[][{ \n]+/, " "); print "rejected:" $0 > "/dev/stderr"; bad = 1 }
END { exit bad || !NR }
