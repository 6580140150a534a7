package resttest

import "net/http"

// cloudClusters serves the clusters as Confluent Cloud's API for managing clusters does.
// Terraform's data source confluent_kafka_cluster reads it. Keys for clusters are not
// valid there, so it needs no login.
func (s *server) cloudClusters(api *http.ServeMux, path string) {
	api.HandleFunc("GET "+path, func(w http.ResponseWriter, req *http.Request) {
		list := listOf(s.world.Clusters(), func(id string) object { return s.cloudCluster(req, id) })
		// There is no metadata.next: Terraform's provider does not expect null.
		sendJSON(w, http.StatusOK, object{"api_version": "cmk/v2", "kind": "ClusterList", "metadata": object{"total_size": len(list)}, "data": list})
	})
	api.HandleFunc("GET "+path+"/{cluster_id}", func(w http.ResponseWriter, req *http.Request) {
		if s.hasCluster(w, req) {
			sendJSON(w, http.StatusOK, s.cloudCluster(req, req.PathValue("cluster_id")))
		}
	})
}

func (s *server) cloudCluster(req *http.Request, id string) object {
	base := baseURL(req)
	environment := req.FormValue("environment") // it has the clusters of any
	name := "crn://confluent.cloud/organization=simulated/environment=" + environment + "/cloud-cluster=" + id + "/kafka=" + id
	return object{
		"api_version": "cmk/v2", "kind": "Cluster", "id": id,
		"metadata": object{"self": base + "/cmk/v2/clusters/" + id, "resource_name": name},
		"spec": object{
			"display_name": id, "availability": "SINGLE_ZONE", "cloud": "simulated", "region": "simulated",
			"config":                   object{"kind": "Dedicated", "cku": 1},
			"kafka_bootstrap_endpoint": s.world.Address(id), "http_endpoint": base,
			"environment": object{"id": environment},
		},
		"status": object{"phase": "PROVISIONED", "cku": 1},
	}
}

// baseURL returns the address of the server as the client wrote it.
func baseURL(req *http.Request) string {
	if req.TLS != nil {
		return "https://" + req.Host
	}
	return "http://" + req.Host
}
