confluent kafka link create dr --cluster lkc-new456 --source-cluster lkc-old123 --source-bootstrap-server old.example.com:9092 --config missing.config
