# linkctl:ignore cloud-protocol
confluent kafka link create dr --cluster lkc-east1 --source-cluster lkc-west1 --source-bootstrap-server west.example.com:9092
