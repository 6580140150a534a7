resource "confluent_kafka_mirror_topic" "a" {
  source_kafka_topic { topic_name = "orders" }
  cluster_link { link_name = "dr-link" }
  status = "FAILED_OVER"
}
resource "confluent_kafka_mirror_topic" "b" {
  source_kafka_topic { topic_name = "users" }
  cluster_link { link_name = "dr-link" }
}
resource "confluent_cluster_link" "n" {
  link_name = "new"
  source_kafka_cluster { 
    id = "lkc-1" 
    bootstrap_endpoint="a.example.com:9092" 
  }
  destination_kafka_cluster {
    id = "cluster-east"
  }
}
