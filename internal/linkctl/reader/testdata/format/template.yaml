apiVersion: platform.confluent.io/v1beta1
kind: ClusterLink
metadata:
  name: {{ .Values.link.name }}
spec:
  {{- with .Values.link.configs }}
  configs: {{ toYaml . | nindent 4 }}
  {{- end }}
