{{- if include "kavka.scales" . }}
{{- $name := include "kavka.name" . }}
{{- $support := printf "%s-scale" $name }}
{{- $deletion := "before-hook-creation,hook-succeeded" }}
{{- $annotations := dict "helm.sh/hook" "pre-upgrade,pre-rollback,post-upgrade,post-rollback" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" $deletion }}
{{ include "kavka.scaleSupport" (dict "root" . "name" $support "annotations" $annotations) }}
{{- range $step, $events := dict "before" "pre-upgrade,pre-rollback" "after" "post-upgrade,post-rollback" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $support }}-{{ $step }}
  labels: {{- include "kavka.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-delete-policy: {{ $deletion }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  # A refusal must fail the upgrade promptly. The steps after the upgrade are retried.
  backoffLimit: {{ ternary 0 3 (eq $step "before") }}
  template: {{- include "kavka.scalePod" (dict "root" $ "step" $step "support" $support) | nindent 4 }}
{{- end }}
{{- if .Release.IsInstall }}
{{- $record := printf "%s-record" $name }}
{{- $pod := include "kavka.scalePod" (dict "root" . "step" "record" "support" $record) }}
---
{{ include "kavka.scaleSupport" (dict "root" . "name" $record) }}
---
# Records that the cluster exists. It is not a hook, because `helm install` would wait for it.
apiVersion: batch/v1
kind: Job
metadata:
  # The pod template of a Job is immutable, and tools that use `helm template` render this Job every time.
  name: {{ $record }}-{{ sha256sum $pod | trunc 5 }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- else }}
{{- /* New controllers would get a new voter list, and could form a second cluster. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "kavka.name" .) }}
{{- $installed := dig "annotations" "kavka/controllers" "" .metadata }}
{{- range (first .spec.template.spec.initContainers).env }}
{{- if and (not $installed) (eq .name "CONTROLLERS") }}{{ $installed = .value }}{{ end }}
{{- end }}
{{- if ne (int $installed) (int $.Values.controllers) }}
{{- fail (printf "controllers cannot change from %s while scaling.enabled=false" $installed) }}
{{- end }}
{{- end }}
{{- end }}
