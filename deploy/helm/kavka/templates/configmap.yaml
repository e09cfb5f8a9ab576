apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations:
    checksum/values: {{ include "kavka.checksumWithoutStorage" . }}
    {{- if include "kavka.isSecured" . }}
    kavka/security: {{ ternary "enforced" "transition" (empty .Values.security.transition) }}
    {{- end }}
data: {{- include "kavka.clusterFiles" . | nindent 2 }}
