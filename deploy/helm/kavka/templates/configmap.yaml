apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
data: {{- include "kavka.clusterFiles" . | nindent 2 }}
