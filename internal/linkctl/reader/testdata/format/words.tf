# Calls, blocks and words that are easily taken for others.
resource "confluent_cluster_link" "calls" {
  link_name = trimspace("calls")
  source_kafka_cluster {
    id                 = chomp("lkc-west\n")
    bootstrap_endpoint = tostring("west.example.com:9092")
    rest_endpoint      = "https://${lower("WEST")}.example.com"
    credentials {
      key    = sensitive(var.key)
      secret = nonsensitive("s")
    }
  }
  config = tomap({
    "a.chomped"   = chomp(5)
    "a.trimmed"   = trimspace(true)
    "a.indented"  = chomp("  a\n")
    "a.cased"     = upper("a")
    "a.joined"    = trimspace("a", "b")
    "a.spread"    = jsonencode(["a"]...)
    "a.list"      = tomap(["a"])
    "a.null"      = tostring(null)
    "a.encoded"   = jsonencode("a")
    "a.rows"      = jsonencode([1, -2.5, true, null, { b = "<", a = {} }])
    "cluster.link.prefix" = sensitive("west.") # a remark
    # and one of its own
    "acl.sync.ms" = 5000 /* and one in the line */
    "a.condition" = var.a ? "b" : "c"
    "a.sum"       = 1 + 2
    "a.minus"     = -1
    "a.not"       = !true
    ("a.${"b"}")  = (("c"))
    (var.name)    = "d"
  })
  provisioner "local-exec" {
    command = "date"
  }
  dynamic "destination_kafka_cluster" {
    for_each = var.clusters
    content {
      id            = destination_kafka_cluster.value
      rest_endpoint = "https://east.example.com"
      credentials {
        key    = "k"
        secret = "s"
      }
    }
  }
  dynamic "lifecycle" {
  }
  dynamic {
  }
}

resource "confluent_cluster_link" "list" {
  link_name = "list"
  config    = tomap(["a"])
}

resource "confluent_cluster_link" "merged" {
  link_name = "merged"
  config    = merge({ "acl.sync.ms" = "1000" }, { "acl.sync.ms" = "2000" }, ["a"]...)
}

data "confluent_kafka_mirror_topic" "none" {
  mirror_topic_name = "none"
}

data "confluent_cluster_link" "none" {
  link_name = "none"
}

resource "confluent_cluster_link" {
  link_name = "none"
}

resource "confluent_kafka_mirror_topic" "refers" {
  source_kafka_topic {
    topic_name = "orders"
  }
  mirror_topic_name = "west.orders"
  cluster_link {
    link_name = confluent_cluster_link.merged.link_name
  }
  status = "PAUSD"
}

resource "confluent_kafka_mirror_topic" "unknown" {
  source_kafka_topic {
    topic_name = "orders"
  }
  cluster_link {
    link_name = confluent_cluster_link.other.link_name
  }
  status = var.status
}
