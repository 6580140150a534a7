confluent kafka link create dr --cluster lkc-east1 --source-cluster lkc-west1 --source-bootstrap-server west.example.com:9092
confluent kafka mirror promote orders --cluster lkc-east1 --link dr
