reason() { # FUNCTION TOPIC CLUSTER: kafka-mirrors does not show the errors that keep a topic pending
  say "  the usual reasons on $3: records that are not copied yet, or consumers of $2 that are running"
}
