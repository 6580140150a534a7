# Prints the name and status of each mirror topic or link in a list.
member("mirror_status") != "" { print member("mirror_topic_name"), member("mirror_status"); read = 1 }
member("state") != "" { print member("link_name"), (member("error") == "" ? member("state") : member("error")); read = 1 }
/^[ \n]*\[[ \n]*\][ \n]*$/ { read = 1 }
END { if (!read) { print "the output of the command is no list" > "/dev/stderr"; exit 1 } }
