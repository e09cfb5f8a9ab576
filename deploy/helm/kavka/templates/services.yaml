{{- $brokers := include "kavka.brokersOfPod" . | fromJsonArray -}}
# Gives each node a DNS name even before it is ready, because the nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kavka.name" . }}-nodes
  labels:
    {{- include "kavka.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "kavka.selector" . | nindent 4 }}
  ports:
    {{- range $brokers }}
    - {name: kafka{{ .suffix }}, port: {{ add 9092 .offset }}}
    {{- end }}
    - {name: controller, port: 9093}
    - {name: http, port: 8080}
---
# The bootstrap Service, which routes to any ready node.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
spec:
  selector: {{- include "kavka.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
{{- if .Values.external.enabled }}
{{- $taken := dict }}
{{- range $id := until (int .Values.nodes) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "kavka.name" $ }}-{{ $id }}
  labels: {{- include "kavka.labels" $ | nindent 4 }}
  {{- with $.Values.external.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.external.type }}
  # This Service has only one pod, so it routes to that pod even when it is not ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "kavka.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "kavka.name" $ }}-{{ $id }}
  ports:
    {{- range $brokers }}
    - name: external{{ .suffix }}
      port: {{ add 9094 .offset }}
      targetPort: external{{ .suffix }}
      {{- if $.Values.external.nodePorts }}
      {{- $nodePort := add (index $.Values.external.nodePorts $id) .offset | toString }}
      {{- if hasKey $taken $nodePort }}
      {{- fail (printf "external.nodePorts: nodes %v and %d both need port %s. Each further process of a pod adds kavka.processes.port.step (10 by default) to the pod's port" (get $taken $nodePort) $id $nodePort) }}
      {{- end }}
      {{- $_ := set $taken $nodePort $id }}
      nodePort: {{ $nodePort }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
