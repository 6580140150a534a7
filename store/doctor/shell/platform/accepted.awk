# Fails if an answer is empty or has an error.
{ print > "/dev/stderr" } /^(Error|Cannot|Exception)/ { bad = 1 } END { exit bad || !NR }
