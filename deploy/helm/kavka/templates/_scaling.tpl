{{/* `helm upgrade --reuse-values` from a chart without scaling leaves the value unset, which means enabled. */}}
{{- define "kavka.scales" -}}
{{- if ne (toString (.Values.scaling | default dict).enabled) "false" }}true{{ end -}}
{{- end }}

{{/* The replication factor that scaling gives every topic. 0 if the user has chosen a default below 3. */}}
{{- define "kavka.scaledReplicationFactor" -}}
{{- $chosen := int (get .Values.config "default.replication.factor" | default 3) -}}
{{- if and (include "kavka.scales" .) (ge $chosen 3) }}{{ min 3 (int .Values.nodes) }}{{ else }}0{{ end -}}
{{- end }}

{{/*
Changes when the nodes must restart. The defaults that follow from `nodes` are left out if scaling overrides them with
dynamic settings, so that a single node keeps serving while the cluster grows.
*/}}
{{- define "kavka.configChecksum" -}}
{{- $values := deepCopy .Values -}}
{{- if ne (include "kavka.scaledReplicationFactor" .) "0" }}{{ $_ := set $values "nodes" 3 }}{{ end -}}
{{- $properties := include "kavka.properties" (dict "Values" $values "Release" .Release "Chart" .Chart) -}}
{{- print $properties (.Files.Get "files/node-properties.mjs") | sha256sum -}}
{{- end }}

{{- define "kavka.scaleRules" -}}
{{- $name := include "kavka.name" . }}
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}]
    verbs: [get]
  # On OpenShift, changing the owner of an object needs the permission to delete it.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-state]
    verbs: [get, create, patch, delete]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}, {{ $name }}-quorum]
    verbs: [get]
  # The Job names the pods that it waits for.
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ include "kavka.podNames" . }}
    verbs: [get]
{{- end }}

{{/* The script and the permissions of a Job. Takes `root`, `name` and `annotations`. */}}
{{- define "kavka.scaleSupport" -}}
{{ include "kavka.jobSupport" (set (set . "script" "scale.mjs") "rules" "kavka.scaleRules") }}
{{- end }}

{{/* The pod template of a Job. Takes `root`, `step`, and `support`, the name of its script and service account. */}}
{{- define "kavka.scalePod" -}}
{{- $step := .step -}}
{{- $support := .support -}}
{{- with .root -}}
{{- $name := include "kavka.name" . -}}
{{- $config := and (ne $step "record") (include "kavka.clientConfig" .) -}}
{{- /* The bootstrap Service could route to a broker that is being decommissioned. */ -}}
{{- $brokers := list -}}
{{- range $id := until (int (min 3 (int .Values.nodes))) -}}
{{- $brokers = append $brokers (printf "%s-%d.%s:9092" $name $id (include "kavka.domain" $.root)) -}}
{{- end -}}
{{ include "kavka.jobPod" . }}
  serviceAccountName: {{ $support }}
  containers:
    - name: scale
      {{- include "kavka.jobContainer" . | nindent 6 }}
      command: [node, /etc/kavka/scale/scale.mjs, {{ $step }}]
      env:
        {{- include "kavka.jobEnv" . | nindent 8 }}
        {{- if ne $step "record" }}
        - {name: NODES, value: {{ quote .Values.nodes }}}
        - {name: CONTROLLERS, value: {{ quote .Values.controllers }}}
        - {name: PROCESSES, value: {{ include "kavka.processes" . | quote }}}
        - {name: REPLICATION_FACTOR, value: {{ include "kavka.scaledReplicationFactor" . | quote }}}
        - {name: BROKERS, value: {{ join "," $brokers | quote }}}
        {{- end }}
        {{- if eq $step "before" }}
        - {name: VALUES_CHECKSUM, value: {{ include "kavka.checksumWithoutStorage" . | quote }}}
        {{- end }}
        {{- with $config }}
        - {name: CLIENT_CONFIG, value: {{ quote . }}}
        {{- end }}
      volumeMounts:
        - {name: scale, mountPath: /etc/kavka/scale}
        - {name: tmp, mountPath: /tmp}
        {{- if $config }}{{ include "kavka.volumeMounts" . | trim | nindent 8 }}{{ end }}
  volumes:
    - name: scale
      configMap:
        name: {{ $support }}
    - name: tmp
      emptyDir: {}
    {{- if $config }}{{ include "kavka.clientVolumes" . | trim | nindent 4 }}{{ end }}
{{- end }}
{{- end }}
