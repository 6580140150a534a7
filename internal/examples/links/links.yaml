clusters:
  lkc-east: {url: "${FROM_URL}", key: "${FROM_KEY}", secret: "${FROM_SECRET}"}
  lkc-west: {url: "${TO_URL}", key: "${TO_KEY}", secret: "${TO_SECRET}"}
links:
  dr:
    halves:
      lkc-east:
        configs:
          link.mode: BIDIRECTIONAL
          bootstrap.servers: lkc-west.example.com:9092
      lkc-west:
        configs:
          link.mode: BIDIRECTIONAL
          bootstrap.servers: lkc-east.example.com:9092
          security.protocol: SASL_SSL
          sasl.mechanism: PLAIN
          sasl.jaas.config: >-
            org.apache.kafka.common.security.plain.PlainLoginModule required
            username="link" password="${LINK_PASSWORD}";
        topics: [orders]
