apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations:
    checksum/values: {{ include "kavka.checksumWithoutStorage" . }}
data: {{- include "kavka.clusterFiles" . | nindent 2 }}
