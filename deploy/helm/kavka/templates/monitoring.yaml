{{- if .Values.metrics.serviceMonitor.enabled }}
{{- $tls := dict "insecureSkipVerify" true }}
{{- $credential := dict }}
{{- if include "kavka.isSecured" . }}
{{- $secret := include "kavka.securitySecret" . }}
{{- /* Prometheus connects to a pod's IP address, which no certificate can list. */}}
{{- $tls = dict "serverName" (include "kavka.name" .) "ca" (dict "secret" (dict "name" $secret "key" "authority.pem")) }}
{{- if include "kavka.hasMetricsUser" . }}
{{- range list "username" "password" }}{{ $_ := set $credential . (dict "name" $secret "key" (print "metrics-" .)) }}{{ end }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "kavka.name" . }}
  labels:
    {{- include "kavka.labels" . | nindent 4 }}
    {{- with .Values.metrics.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # Sets the label `job` to the release name. Dashboards and alerts identify the cluster by `namespace` and `job`.
  jobLabel: app.kubernetes.io/instance
  selector:
    matchLabels:
      {{- include "kavka.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      {{- if eq (include "kavka.httpScheme" .) "https" }}
      scheme: https
      tlsConfig: {{- .Values.metrics.serviceMonitor.tlsConfig | default $tls | toYaml | nindent 8 }}
      {{- end }}
      {{- with .Values.metrics.serviceMonitor.basicAuth | default $credential }}
      basicAuth: {{- toYaml . | nindent 8 }}
      {{- end }}
      # The default `instance` is the pod's IP address, which changes with every restart.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        {{- with .Values.metrics.serviceMonitor.job }}
        - {action: replace, replacement: {{ quote . }}, targetLabel: job}
        {{- end }}
      metricRelabelings:
        {{- range .Files.Get "monitoring/relabeling.yaml" | replace "source_labels" "sourceLabels" | replace "target_label" "targetLabel" | fromYamlArray }}
        - {{ set . "action" "replace" | toJson }}
        {{- end }}
{{- end }}
{{- if .Values.metrics.alerts.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "kavka.name" . }}
  labels:
    {{- include "kavka.labels" . | nindent 4 }}
    {{- with .Values.metrics.alerts.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
{{ .Files.Get "monitoring/alerts.yaml" | indent 2 }}
{{- end }}
{{- if .Values.metrics.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kavka.name" . }}-dashboards
  labels:
    {{- include "kavka.labels" . | nindent 4 }}
    {{- with .Values.metrics.dashboards.labels }}{{ toYaml . | nindent 4 }}{{ end }}
data:
{{ (.Files.Glob "monitoring/dashboards/*.json").AsConfig | indent 2 }}
{{- end }}
