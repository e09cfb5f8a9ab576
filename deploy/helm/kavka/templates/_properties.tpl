{{/* The properties shared by all nodes. files/node-properties.mjs adds the quorum and the node-specific ones. */}}
{{- define "kavka.properties" -}}
{{- range $key := list "listeners" "advertised.listeners" -}}
{{- if hasKey $.Values.config $key -}}
{{- fail (printf "config.%s cannot be set: the chart defines the listeners PLAINTEXT, CONTROLLER and EXTERNAL. Set their protocols in config.listener.security.protocol.map, and external addresses in external.addresses" $key) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "node.id" "broker.id" "process.roles" -}}
{{- if hasKey $.Values.config $key -}}
{{- fail (printf "config.%s cannot be set: it follows from the pod's ordinal and the value controllers" $key) -}}
{{- end -}}
{{- end -}}
{{- range .Values.env -}}
{{- if regexMatch "^KAFKA_(CFG_)?KAVKA_PROCESSES(_PORT_STEP)?$" .name -}}
{{- fail (printf "env %s cannot be set, because the Services must know the ports: use the value processes or config.kavka.processes.port.step" .name) -}}
{{- end -}}
{{- end -}}
{{- if hasKey .Values.config "kavka.processes" -}}
{{- fail "config.kavka.processes cannot be set, because the Services and the scaling Jobs must know the number: use the value processes" -}}
{{- end -}}
{{- if and .Values.rack.enabled (hasKey .Values.config "broker.rack") -}}
{{- fail "config.broker.rack would be replaced by the label rack.label: set rack.enabled=false" -}}
{{- end -}}
{{- if and (hasKey .Values.config "kavka.http.port") (ne (toString (get .Values.config "kavka.http.port")) "8080") -}}
{{- fail "config.kavka.http.port cannot be changed: the probes and the ServiceMonitor use port 8080" -}}
{{- end -}}
{{- $replicas := min 3 (int .Values.nodes) -}}
{{- $minIsr := max 1 (sub $replicas 1) -}}
{{- /* Without a controller majority, a node waits to register for as long as the setting allows, and is not ready. */ -}}
{{- $defaults := dict
  "controller.listener.names" "CONTROLLER"
  "inter.broker.listener.name" "PLAINTEXT"
  "listener.security.protocol.map" "PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT"
  "log.dirs" "/var/lib/kafka/data"
  "kavka.http.port" "8080"
  "initial.broker.registration.timeout.ms" "2147483647"
  "default.replication.factor" (toString $replicas)
  "offsets.topic.replication.factor" (toString $replicas)
  "transaction.state.log.replication.factor" (toString $replicas)
  "share.coordinator.state.topic.replication.factor" (toString $replicas)
  "min.insync.replicas" (toString $minIsr)
  "transaction.state.log.min.isr" (toString $minIsr)
  "share.coordinator.state.topic.min.isr" (toString $minIsr)
-}}
{{- if ne (include "kavka.processes" .) "1" -}}
{{- $_ := set $defaults "kavka.processes" (include "kavka.processes" .) -}}
{{- end -}}
{{- include "kavka.checkSecrets" . -}}
{{- include "kavka.checkExternal" . -}}
{{- range $key, $value := pick (.Values.bucket | default dict) "url" "region" "endpoint" -}}
{{- if $value }}{{ $_ := set $defaults (printf "kavka.bucket.%s" $key) $value }}{{ end -}}
{{- end -}}
{{- $rest := .Values.restProxy | default dict -}}
{{- if $rest.enabled -}}
{{- $protocols := include "kavka.setting" (dict "root" . "key" "listener.security.protocol.map") -}}
{{- if not (or $rest.allowAnonymous .Values.env .Values.envFrom (regexMatch "(?i)(PLAINTEXT|EXTERNAL) *: *(SASL|SSL)" $protocols)) -}}
{{- fail "restProxy.enabled needs security.enabled=true, a listener with SASL or mTLS, or restProxy.allowAnonymous=true" -}}
{{- end -}}
{{- if hasKey .Values.config "kavka.rest.proxy.port" -}}
{{- fail "config.kavka.rest.proxy.port cannot be set: the Service uses port 8082" -}}
{{- end -}}
{{- $defaults = merge $defaults (dict
  "kavka.rest.proxy.enable" "true"
  "kavka.rest.proxy.port" "8082"
  "kavka.rest.proxy.allow.anonymous" (toString ($rest.allowAnonymous | default false))
  "kavka.rest.proxy.cors.allowed.origins" (join "," ($rest.corsOrigins | default list))
) -}}
{{- end -}}
{{/* `helm upgrade --reuse-values` from a chart without the console leaves this value unset. */ -}}
{{- $console := .Values.console | default dict -}}
{{- if $console.enabled -}}
{{- $protocols := include "kavka.setting" (dict "root" . "key" "listener.security.protocol.map") -}}
{{- if not (or $console.allowAnonymous .Values.env .Values.envFrom (regexMatch "(?i)(PLAINTEXT|EXTERNAL) *: *(SASL|SSL)" $protocols)) -}}
{{- fail "console.enabled needs security.enabled=true, a listener with SASL or mTLS, or console.allowAnonymous=true" -}}
{{- end -}}
{{- $service := printf "%s-console" (include "kavka.name" .) -}}
{{- $local := printf "%s.%s" $service .Release.Namespace -}}
{{- $hosts := list $service $local (printf "%s.svc" $local) (printf "%s.svc.%s" $local .Values.clusterDomain) -}}
{{- $defaults = merge $defaults (dict
  "kavka.console.enable" "true"
  "kavka.console.allow.anonymous" (toString ($console.allowAnonymous | default false))
  "kavka.console.read.only" (toString ($console.readOnly | default false))
  "kavka.console.allowed.hosts" (join "," (concat $hosts ($console.allowedHosts | default list)))
) -}}
{{- end -}}
{{- $registry := .Values.schemaRegistry | default dict -}}
{{- if $registry.enabled -}}
{{- $protocols := include "kavka.setting" (dict "root" . "key" "listener.security.protocol.map") -}}
{{- if not (or $registry.allowAnonymous .Values.env .Values.envFrom (regexMatch "(?i)(PLAINTEXT|EXTERNAL) *: *(SASL|SSL)" $protocols)) -}}
{{- fail "schemaRegistry.enabled needs security.enabled=true, a listener with SASL or mTLS, or schemaRegistry.allowAnonymous=true" -}}
{{- end -}}
{{- if hasKey .Values.config "kavka.schema.registry.port" -}}
{{- fail "config.kavka.schema.registry.port cannot be set: the Service uses port 8081" -}}
{{- end -}}
{{- $defaults = merge $defaults (dict
  "kavka.schema.registry.enable" "true"
  "kavka.schema.registry.port" "8081"
  "kavka.schema.registry.allow.anonymous" (toString ($registry.allowAnonymous | default false))
) -}}
{{- end -}}
{{- range $key, $value := merge (dict) (include "kavka.securedConfig" . | fromJson) $defaults }}
{{/* Helm parses numbers in values files as floats, and would render 1e+09. */ -}}
{{ $key }}={{ if and (kindIs "float64" $value) (eq $value (float64 (int64 $value))) }}{{ int64 $value }}{{ else }}{{ include "kavka.oneLine" $value }}{{ end }}
{{- end }}
{{- end }}

{{/* A value with line breaks, such as PEM, as one line of a properties file. A trailing backslash continues a line. */}}
{{- define "kavka.oneLine" -}}
{{ regexReplaceAll "\\\\\r?\n[ \t]*" (toString . | trim) "" | replace "\r" "" | replace "\n" "\\n" }}
{{- end }}

{{/* The data of the nodes' ConfigMap. */}}
{{- define "kavka.clusterFiles" -}}
controllers: {{ quote .Values.controllers }}
server.properties: | {{- include "kavka.properties" . | trim | nindent 2 }}
node-properties.mjs: | {{- .Files.Get "files/node-properties.mjs" | trim | nindent 2 }}
{{- end }}

{{/* The variables of a node: the keys of the bucket, then the user's. */}}
{{- define "kavka.nodeEnv" -}}
{{- with $secret := (.Values.bucket | default dict).existingSecret }}
{{- range list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" }}
- name: KAFKA_KAVKA_BUCKET_{{ . }}
  valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: AWS_{{ . }}}}
{{- end }}
{{- end }}
{{- with .Values.env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The variables of files/node-properties.mjs that are the same for all pods. */}}
{{- define "kavka.nodePropertiesEnv" -}}
- name: DOMAIN
  value: {{ include "kavka.domain" . }}
# Pods below this ordinal are controllers. Growing from one node to three keeps the value and restarts no pod.
- name: CONTROLLERS
  value: {{ ternary (max 3 .Values.controllers) .Values.controllers (eq (int .Values.controllers) (int .Values.nodes)) | quote }}
- {name: STATE_FILE, value: /etc/kavka/state/state.json}
{{- if .Values.external.enabled }}
- name: EXTERNAL_ADDRESSES
  value: {{ join "," .Values.external.addresses }}
{{- end }}
{{- end }}

{{/* The scheme of the nodes' HTTP ports: http or https. */}}
{{- define "kavka.httpScheme" -}}
{{ ternary "https" "http" (eq (include "kavka.setting" (dict "root" . "key" "kavka.http.tls") | lower) "true") }}
{{- end }}
