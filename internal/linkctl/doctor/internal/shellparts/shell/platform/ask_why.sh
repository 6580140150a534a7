ask_why() { :; } # kafka-mirrors does not show why a topic waits
