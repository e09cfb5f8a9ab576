{{/* `helm upgrade --reuse-values` from a chart without `security` leaves these values unset. */}}
{{- define "kavka.isSecured" -}}
{{- if (.Values.security | default dict).enabled }}true{{ end -}}
{{- end }}

{{/* The Secret that is mounted in /etc/kavka/security. */}}
{{- define "kavka.securitySecret" -}}
{{ .Values.security.existingSecret | default (printf "%s-security" (include "kavka.name" .)) }}
{{- end }}

{{/* The client properties of the Jobs and of `helm test`. Empty if they need none. */}}
{{- define "kavka.clientConfig" -}}
{{ .Values.testClientConfig | default (ternary "" "/etc/kavka/security/admin.properties" (empty (include "kavka.isSecured" .))) }}
{{- end }}

{{- define "kavka.hasMetricsUser" -}}
{{- if and (include "kavka.isSecured" .) (ne (toString .Values.security.metricsAuth) "false") }}true{{ end -}}
{{- end }}

{{/* The settings that `kavka secure` writes, as JSON. The nodes read the secret ones from the mounted Secret. */}}
{{- define "kavka.securedSettings" -}}
{{- $settings := dict -}}
{{- if include "kavka.isSecured" . -}}
{{- $security := .Values.security -}}
{{- $settings = dict
  "listener.security.protocol.map" "PLAINTEXT:SASL_SSL,EXTERNAL:SASL_SSL,CONTROLLER:SSL"
  "ssl.keystore.location" "/etc/kavka/security/node.pem"
  "ssl.truststore.location" "/etc/kavka/security/authority.pem"
  "sasl.enabled.mechanisms" "SCRAM-SHA-512,SCRAM-SHA-256"
  "config.providers" "securityFile,securityDirectory"
  "config.providers.securityFile.class" "org.apache.kafka.common.config.provider.FileConfigProvider"
  "config.providers.securityDirectory.class" "org.apache.kafka.common.config.provider.DirectoryConfigProvider"
  "sasl.jaas.config" "${securityFile:/etc/kavka/security/admin.properties:sasl.jaas.config}"
  "kavka.cluster.secret" "${securityDirectory:/etc/kavka/security:cluster-secret}"
  "super.users" "User:admin"
-}}
{{- /* Listeners that `config` has secured already stay closed. */ -}}
{{- if and $security.transition (not (hasKey .Values.config "listener.security.protocol.map")) -}}
  {{- $_ := set $settings "kavka.security.transition" "true" -}}
{{- end -}}
{{- if ne (toString $security.acls) "false" -}}
  {{- if $security.transition -}}
    {{- $_ := set $settings "kavka.acls.transition" "true" -}}
  {{- else -}}
    {{- $_ := set $settings "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer" -}}
  {{- end -}}
{{- end -}}
{{- if ne (toString $security.httpTls) "false" -}}
  {{- $_ := set $settings "kavka.http.tls" "true" -}}
  {{- if and $security.transition (not (hasKey .Values.config "kavka.http.tls")) -}}
    {{- $_ := set $settings "kavka.http.tls.transition" "true" -}}
  {{- end -}}
{{- end -}}
{{- if and (include "kavka.hasMetricsUser" .) (not $security.transition) -}}
  {{- $_ := set $settings "kavka.http.users" "${securityDirectory:/etc/kavka/security:metrics-username}:${securityDirectory:/etc/kavka/security:metrics-password}" -}}
{{- end -}}
{{- end -}}
{{ toJson $settings }}
{{- end }}

{{/* `config` with the secured settings, as JSON. `config` overrides them, except that it extends the lists. */}}
{{- define "kavka.securedConfig" -}}
{{- $secured := include "kavka.securedSettings" . | fromJson -}}
{{- $config := deepCopy .Values.config -}}
{{- $separators := dict "config.providers" "," "super.users" ";" "kavka.http.users" "," -}}
{{- range $key, $value := $secured -}}
  {{- if not (hasKey $config $key) -}}
    {{- $_ := set $config $key $value -}}
  {{- else if hasKey $separators $key -}}
    {{- $_ := set $config $key (list $value (get $config $key) | compact | join (get $separators $key)) -}}
  {{- end -}}
{{- end -}}
{{ toJson $config }}
{{- end }}

{{/* An upgrade without the earlier values must not open the cluster. `lookup` finds nothing in `helm template`. */}}
{{- define "kavka.checkSecurityIsKept" -}}
{{- $security := .Values.security | default dict -}}
{{- $configMap := lookup "v1" "ConfigMap" .Release.Namespace (include "kavka.name" .) -}}
{{- $installed := dig "metadata" "annotations" "kavka/security" "" $configMap -}}
{{- $isOpen := contains "PLAINTEXT:PLAINTEXT" (dig "data" "server.properties" "" $configMap) -}}
{{- if and $isOpen $security.enabled (not $security.transition) (gt (int .Values.nodes) 1) -}}
{{- fail "the first secured node could not join the running, unsecured nodes. Nothing was changed. Upgrade with security.transition=true first" -}}
{{- end -}}
{{- if and $installed (kindIs "invalid" $security.enabled) -}}
{{- fail "this release is secured, but security.enabled is not set. Nothing was changed. Add --reuse-values or your values file, or set security.enabled=false to open the cluster" -}}
{{- end -}}
{{- if and (eq $installed "enforced") $security.enabled $security.transition -}}
{{- fail "security.transition would open this secured release to unauthenticated clients. Nothing was changed" -}}
{{- end -}}
{{- end }}

{{/* True in the upgrade that creates the Secret. A Job that needs the Secret would wait for it in vain. */}}
{{- define "kavka.createsSecuritySecret" -}}
{{- if and (include "kavka.isSecured" .) (not .Values.security.existingSecret) -}}
{{- if not (lookup "v1" "Secret" .Release.Namespace (include "kavka.securitySecret" .)) }}true{{ end -}}
{{- end -}}
{{- end }}

{{/* A JSON list with the host names and IP addresses of the nodes' certificate. */}}
{{- define "kavka.certificateHosts" -}}
{{- $name := include "kavka.name" . -}}
{{- $hosts := list (printf "*.%s" (include "kavka.domain" .)) "localhost" "127.0.0.1" "::1" -}}
{{- range $suffix := list "" "-console" "-schemas" "-rest" -}}
  {{- $local := printf "%s%s.%s" $name $suffix $.Release.Namespace -}}
  {{- $hosts = concat $hosts (list (print $name $suffix) $local (printf "%s.svc" $local) (printf "%s.svc.%s" $local $.Values.clusterDomain)) -}}
{{- end -}}
{{- range .Values.external.addresses }}{{ $hosts = append $hosts (splitList ":" . | first) }}{{ end -}}
{{ concat $hosts (.Values.security.hosts | default list) | uniq | toJson }}
{{- end }}
