# Windows PowerShell needs the backslashes.
curl.exe -X POST "https://rest.example.com/kafka/v3/clusters/east-1/links?link_name=dr" `
  -d '{\"source_cluster_id\":\"west-1\",\"configs\":[{\"name\":\"sasl.jaas.config\",\"value\":\"a.B required u=\\\"x\\\";\"}]}'
curl.exe -X POST "https://rest.example.com/kafka/v3/clusters/east-1/links?link_name=body" -d $body
$small = '{"source_cluster_id":"west-1","configs":[{"name":"acl.sync.ms","value":"5000"}]}'
Invoke-RestMethod -Method Post -Headers $headers -Uri "$rest/kafka/v3/clusters/east-1/links?link_name=small" -Body $small
$long = @'
{"source_cluster_id":"west-1","configs":[]}
'@
irm "$rest/kafka/v3/clusters/east-1/links"
Invoke-WebRequest -Uri "$rest/kafka/v3/clusters/east-1/links?link_name=long" -Method POST -Body $long
$made = @{ source_cluster_id = "west-1" } | ConvertTo-Json
Invoke-WebRequest -Uri "$rest/kafka/v3/clusters/east-1/links?link_name=made" -Method POST -Body $made
