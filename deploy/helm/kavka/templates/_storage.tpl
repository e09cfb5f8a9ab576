{{- define "kavka.claimTemplates" -}}
- metadata:
    name: data
  spec:
    accessModes: {{- toYaml .Values.storage.accessModes | nindent 6 }}
    {{- with .Values.storage.className }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ .Values.storage.size }}
{{- end }}

{{/* A quantity in bytes. Kubernetes normalizes quantities: it stores 1.5Ti as 1536Gi, and 0.1Gi in thousandths (m). */}}
{{- define "kavka.bytes" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 -}}
{{ mulf (regexFind "^[0-9.]+" .) (get $units (regexFind "[A-Za-z]*$" .)) | int64 }}
{{- end }}

{{/* The version's +DIGEST is left out, because Flux can change it with every commit. */}}
{{- define "kavka.checksumWithoutStorage" -}}
{{ list (splitList "+" .Chart.Version | first) (omit .Values "storage" "apply") | toJson | sha256sum }}
{{- end }}

{{/*
Kubernetes rejects a change of the claim templates, but only after Helm has changed the other objects.
`lookup` finds nothing in `helm template`, so files/rollout.mjs and files/scale.mjs repeat these checks.
*/}}
{{- define "kavka.checkStorage" -}}
{{- $name := include "kavka.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- $wanted := .Values.storage -}}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name -}}
{{- if $set -}}
  {{- $installed := (first $set.spec.volumeClaimTemplates).spec -}}
  {{- $size := toString $installed.resources.requests.storage -}}
  {{- $growth := sub (include "kavka.bytes" $wanted.size) (include "kavka.bytes" $size) -}}
  {{- $claims := printf "pvc -l app.kubernetes.io/name=%s,app.kubernetes.io/instance=%s" .Chart.Name .Release.Name -}}
  {{- $reinstall := printf "Nothing was changed. If the cluster has no data that you need, uninstall it, run `kubectl -n %s delete %s`, and install it again" $namespace $claims -}}
  {{- if ne ($installed.storageClassName | default "") ($wanted.className | default "") -}}
    {{- fail (printf "storage.className cannot change from %q. %s" ($installed.storageClassName | default "") $reinstall) -}}
  {{- else if ne (toJson $installed.accessModes) (toJson $wanted.accessModes) -}}
    {{- fail (printf "storage.accessModes cannot change from %v. %s" $installed.accessModes $reinstall) -}}
  {{- else if lt $growth 0 -}}
    {{- fail (printf "storage.size cannot shrink from %s to %s. %s" $size $wanted.size $reinstall) -}}
  {{- else if gt $growth 0 -}}
    {{- fail (join "\n" (list
      (printf "storage.size cannot grow from %s while the StatefulSet exists. Nothing was changed. These commands enlarge the volumes while the pods keep running:" $size)
      (printf `  kubectl -n %s get %s -o name | xargs kubectl -n %s patch -p '{"spec":{"resources":{"requests":{"storage":"%s"}}}}' &&` $namespace $claims $namespace $wanted.size)
      (printf "  kubectl -n %s delete statefulset %s --cascade=orphan &&" $namespace $name)
      (printf "  helm -n %s upgrade %s CHART --reuse-values --set storage.size=%s" $namespace .Release.Name $wanted.size)
      "Replace CHART with the installed version of the chart."
    )) -}}
  {{- end -}}
{{- else if .Release.IsUpgrade -}}
  {{- /* Without the former StatefulSet, the Jobs could neither decommission brokers nor control the restarts. */ -}}
  {{- $checksum := lookup "v1" "ConfigMap" $namespace $name | dig "metadata" "annotations" "checksum/values" "" -}}
  {{- range include "kavka.podNames" . | fromJsonArray -}}
    {{- if and (ne $checksum (include "kavka.checksumWithoutStorage" $)) (lookup "v1" "Pod" $namespace .) -}}
      {{- fail (printf "Only storage can change while the pods of %s have no StatefulSet. Nothing was changed. Upgrade with the installed version of the chart, --reuse-values and storage.size first" $name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end }}
