# Names a topic whose status has another time than in stamps, unless some topic has the same time.
member("status_time_ms") + 0 > 0 {
  topic = " " member("mirror_topic_name") "/" member("mirror_status") "/"
  if (index(" " stamps " ", topic member("status_time_ms") " ")) same = 1
  else if (index(" " stamps, topic)) other = member("mirror_topic_name")
}
END { if (other != "" && !same) print other " has got its status at another time" }
