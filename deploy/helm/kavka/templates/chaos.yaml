{{- define "kavka.chaosRules" }}
  # Kubernetes cannot restrict a list by labels.
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods], resourceNames: {{ include "kavka.podNames" . }}, verbs: [delete]}
  - {apiGroups: [""], resources: [pods/exec], resourceNames: {{ include "kavka.podNames" . }}, verbs: [get, create]}
{{- end }}

{{- $chaos := .Values.chaos | default dict }}
{{- if $chaos.enabled }}
{{- $name := printf "%s-chaos" (include "kavka.name" . | trunc 46 | trimSuffix "-") }}
{{- $resources := $chaos.resources | default (dict "requests" (dict "cpu" "250m" "memory" "256Mi") "limits" (dict "memory" "1Gi")) }}
{{- /* On SIGTERM, the test resumes a paused broker and deletes its topics. */}}
{{- $job := dict "Values" .Values "Release" .Release "Chart" .Chart "Capabilities" .Capabilities "gracePeriodSeconds" 120 "resources" $resources }}
{{- /* A parent chart can include this chart several times, under different aliases. */}}
{{- $target := ternary .Release.Name (printf "%s/%s" .Release.Name .Chart.Name) (eq .Chart.Name "kavka") }}
{{ include "kavka.jobSupport" (dict "root" . "name" $name "rules" "kavka.chaosRules") }}
---
# A template for `kubectl create job --from`. It is suspended, so that no Helm command injects a fault.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
spec:
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        {{- include "kavka.jobPod" $job | nindent 8 }}
          serviceAccountName: {{ $name }}
          containers:
            - name: chaos
              {{- include "kavka.jobContainer" $job | nindent 14 }}
              command: [kavka, chaos, --kubernetes, {{ quote $target }}, --yes, --report, /tmp/report{{ with (include "kavka.clientConfig" .) }}, --command-config, {{ quote . }}{{ end }}]
              args: {{ $chaos.args | default list | toStrings | toJson }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- if (include "kavka.clientConfig" .) }}{{ include "kavka.volumeMounts" . | trim | nindent 16 }}{{ end }}
          volumes:
            - {name: tmp, emptyDir: {}}
            {{- if (include "kavka.clientConfig" .) }}{{ include "kavka.clientVolumes" . | trim | nindent 12 }}{{ end }}
{{- end }}
