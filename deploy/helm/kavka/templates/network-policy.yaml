{{- if .Values.networkPolicy.enabled }}
{{- $brokers := include "kavka.brokersOfPod" . | fromJsonArray }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "kavka.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- range $brokers }}
        - {port: kafka{{ .suffix }}}
        {{- end }}
        - {port: http}
        {{- if (.Values.schemaRegistry | default dict).enabled }}
        - {port: schema-registry}
        {{- end }}
        {{- if (.Values.restProxy | default dict).enabled }}
        - {port: rest-proxy}
        {{- end }}
        {{- if .Values.external.enabled }}
        {{- range $brokers }}
        - {port: external{{ .suffix }}}
        {{- end }}
        {{- end }}
    - ports:
        - {port: controller}
      from:
        - podSelector:
            matchLabels: {{- include "kavka.selector" . | nindent 14 }}
{{- end }}
