# Terraform 1.11.4 printed plan.json for this module, with a stand-in for the provider in which
# config, mirror_topic_name and status are optional and computed, as in Confluent's:
#
#   terraform plan -out tfplan && terraform show -json tfplan
terraform {
  required_providers {
    confluent = { source = "confluentinc/confluent" }
  }
}

module "backup" {
  source   = "./link"
  for_each = toset(["eu.\"1\"]"])
}

# Its output is known only after the apply.
resource "terraform_data" "later" {
  input = "{}"
}

# The resource in the other module has the same name, and sets no config.
resource "confluent_cluster_link" "this" {
  link_name = "late"
  config    = jsondecode(terraform_data.later.output)
  source_kafka_cluster {
    id                 = "lkc-east01"
    bootstrap_endpoint = "SASL_SSL://east.example.com:9092"
  }
  destination_kafka_cluster { id = "lkc-west01" }
}

resource "confluent_kafka_mirror_topic" "plain" {
  for_each = toset(["payments", "refunds"])
  source_kafka_topic { topic_name = each.key }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west01" }
}

resource "confluent_kafka_mirror_topic" "this" {
  status = terraform_data.later.output
  source_kafka_topic { topic_name = "late-status" }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west01" }
}

resource "confluent_kafka_mirror_topic" "named" {
  mirror_topic_name = terraform_data.later.output
  source_kafka_topic { topic_name = "late-name" }
  cluster_link { link_name = "dr" }
  kafka_cluster { id = "lkc-west01" }
}

resource "confluent_kafka_mirror_topic" "of_late_link" {
  source_kafka_topic { topic_name = "late-link" }
  cluster_link { link_name = confluent_cluster_link.this.link_name }
  kafka_cluster { id = "lkc-west01" }
}
