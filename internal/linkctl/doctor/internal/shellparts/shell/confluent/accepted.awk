# Prints the name and the message of each rejected topic, or its code if it has no message. Fails if the answer is empty.
member("error_message") != "" && !/has already stopped its mirror/ {
  name = member("mirror_topic_name"); sub(/^.*"error_message": *"/, ""); sub(/",?[ \n]*("[a-z_]*":.*)?$/, ""); print name, $0
}
member("error_message") == "" && member("error_code") ~ /^-?[1-9]/ && !told[member("mirror_topic_name")]++ {
  print member("mirror_topic_name"), "error code " member("error_code")
}
END { exit !NR }
