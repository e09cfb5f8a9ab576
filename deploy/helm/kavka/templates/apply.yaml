{{- $apply := .Values.apply | default dict }}
{{- if $apply.configMap }}
{{- $name := include "kavka.name" . }}
{{- $config := include "kavka.clientConfig" . }}
{{- $connection := list "--brokers" (printf "%s:9092" $name) }}
{{- if $config }}{{ $connection = concat $connection (list "--command-config" $config) }}{{ end }}
{{- $registry := list }}
{{- if (.Values.schemaRegistry | default dict).enabled }}
{{- $registry = list "--registry" (printf "%s://%s-schemas:8081" (include "kavka.httpScheme" .) $name) }}
{{- end }}
{{- /* A rollback does not run it, because the ConfigMap is not part of the release. */}}
{{- $hook := include "kavka.jobHook" (dict "stages" (list "after") "weight" 10 "isKept" true) | fromYaml }}
{{- $_ := set $hook "helm.sh/hook" "post-install,post-upgrade" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name | trunc 57 | trimSuffix "-" }}-apply
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
spec:
  backoffLimit: 1
  template:
    {{- include "kavka.jobPod" . | nindent 4 }}
      automountServiceAccountToken: false
      # Helm does not wait for the nodes, and a topic needs a broker for each replica.
      initContainers:
        - name: wait
          {{- include "kavka.jobContainer" . | nindent 10 }}
          command: {{ concat (list "kavka" "cluster" "health" "--wait" "--timeout" "10m" "--min-brokers" (toString .Values.nodes)) $connection | toJson }}
          {{- if $config }}
          volumeMounts: {{- include "kavka.volumeMounts" . | trim | nindent 12 }}
          {{- end }}
      containers:
        - name: apply
          {{- include "kavka.jobContainer" . | nindent 10 }}
          command: {{ concat (list "kavka" "apply" "/etc/kavka/apply") $connection $registry | toJson }}
          args: {{ $apply.args | default list | toStrings | toJson }}
          envFrom: {{ $apply.envFrom | default list | toJson }}
          volumeMounts:
            - {name: apply, mountPath: /etc/kavka/apply, readOnly: true}
            {{- if $config }}{{ include "kavka.volumeMounts" . | trim | nindent 12 }}{{ end }}
      volumes:
        - {name: apply, configMap: {name: {{ quote $apply.configMap }}}}
        {{- if $config }}{{ include "kavka.clientVolumes" . | trim | nindent 8 }}{{ end }}
{{- end }}
