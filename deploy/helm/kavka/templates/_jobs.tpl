{{/* The start of the pod template of every Job. The caller adds the rest of `spec`. */}}
{{- define "kavka.jobPod" -}}
{{- $scaling := .Values.scaling | default dict -}}
metadata:
  # These labels differ from the selector of the nodes, so that no Service routes to this pod.
  labels:
    app.kubernetes.io/name: {{ .Chart.Name }}-scale
    app.kubernetes.io/instance: {{ .Release.Name }}
    {{- with $scaling.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $scaling.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  # The command is process 1 and ignores SIGTERM. It can be killed at any point.
  terminationGracePeriodSeconds: 1
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    seccompProfile:
      type: RuntimeDefault
{{- end }}

{{/* The fields that the containers of all Jobs share. */}}
{{- define "kavka.jobContainer" -}}
image: {{ include "kavka.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
resources:
  {{- $default := dict "requests" (dict "cpu" "100m" "memory" "128Mi") "limits" (dict "cpu" "1" "memory" "512Mi") }}
  {{- toYaml ((.Values.scaling | default dict).resources | default $default) | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}
