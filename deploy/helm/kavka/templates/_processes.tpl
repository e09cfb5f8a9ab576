{{/* `helm upgrade --reuse-values` from a chart without this value leaves it unset. */}}
{{- define "kavka.processes" -}}
{{ int (.Values.processes | default 1) }}
{{- end }}

{{/* A JSON list with the brokers of a pod. Each has a `suffix` for its port names and an `offset` for its ports. */}}
{{- define "kavka.brokersOfPod" -}}
{{- $step := int (get .Values.config "kavka.processes.port.step" | default 10) -}}
{{- $brokers := list -}}
{{- range $index := until (int (include "kavka.processes" .)) -}}
{{- $brokers = append $brokers (dict "suffix" (ternary "" (printf "-%d" $index) (eq $index 0)) "offset" (mul $index $step)) -}}
{{- end -}}
{{ toJson $brokers }}
{{- end }}
