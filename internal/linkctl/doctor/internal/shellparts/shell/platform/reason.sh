reason() { # FUNCTION TOPIC CLUSTER: kafka-mirrors does not show the errors that keep a topic pending
  printf '%s\n' "the usual reasons on $3: records that are not copied yet, or consumers of $2 that are running"
}
