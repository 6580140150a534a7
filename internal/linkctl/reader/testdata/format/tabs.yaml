apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
	name: west
