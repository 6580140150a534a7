# Prints the ids that a list of links has for link.
member("link_name") == ENVIRON["link"] {
  other = member("remote_cluster")
  print member("link_id") ";" (other != "" ? other : member("source_cluster") " " member("destination_cluster")) ";;"
}
