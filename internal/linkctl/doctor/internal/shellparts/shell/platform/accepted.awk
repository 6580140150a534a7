# Fails if an answer is empty or has an error.
/^(Error|Cannot|Exception)/ { bad = 1 } END { exit bad || !NR }
