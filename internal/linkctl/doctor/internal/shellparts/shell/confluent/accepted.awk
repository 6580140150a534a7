# Prints the name and the message of each rejected topic. Fails if the answer is empty.
member("error_message") != "" && !/has already stopped its mirror/ {
  name = member("mirror_topic_name"); sub(/^.*"error_message": *"/, ""); sub(/",?[ \n]*("[a-z_]*":.*)?$/, ""); print name, $0
}
END { exit !NR }
