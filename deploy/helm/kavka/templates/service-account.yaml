apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
  {{- with (.Values.serviceAccount | default dict).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- if .Values.rack.enabled }}
---
# Kubernetes does not expose a host's zone to its pods, so the service account can read Node objects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Namespace }}-{{ include "kavka.name" . }}-zones
  labels: {{- include "kavka.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Namespace }}-{{ include "kavka.name" . }}-zones
  labels: {{- include "kavka.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ .Release.Namespace }}-{{ include "kavka.name" . }}-zones
subjects:
  - kind: ServiceAccount
    name: {{ include "kavka.name" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
