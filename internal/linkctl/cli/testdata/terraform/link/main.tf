terraform {
  required_providers {
    confluent = { source = "confluentinc/confluent" }
  }
}

resource "confluent_cluster_link" "this" {
  count     = 1
  link_name = "backup"
  source_kafka_cluster {
    id                 = "lkc-east01"
    bootstrap_endpoint = "SASL_SSL://east.example.com:9092"
    credentials {
      key    = "k"
      secret = "not-a-secret"
    }
  }
  destination_kafka_cluster { id = "lkc-west01" }
}

resource "confluent_kafka_mirror_topic" "this" {
  source_kafka_topic { topic_name = "audit" }
  cluster_link { link_name = confluent_cluster_link.this[0].link_name }
  kafka_cluster { id = "lkc-west01" }
}
