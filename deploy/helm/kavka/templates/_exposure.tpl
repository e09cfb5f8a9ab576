{{/* A setting as the nodes read it, as far as the chart knows: `env` overrides `config`. Takes `root` and `key`. */}}
{{- define "kavka.setting" -}}
{{- $value := get (include "kavka.securedConfig" .root | fromJson) .key -}}
{{- $variable := printf "^KAFKA_(CFG_)?%s$" (upper .key | replace "." "_") -}}
{{- range .root.Values.env }}{{ if regexMatch $variable .name }}{{ $value = .value | default "" }}{{ end }}{{ end -}}
{{ toString $value | trim }}
{{- end }}

{{/* `envFrom` is no evidence of authentication, because the chart cannot read those variables. */}}
{{- define "kavka.checkExternal" -}}
{{- if and .Values.external.enabled (not .Values.external.allowAnonymous) -}}
{{- $protocols := include "kavka.setting" (dict "root" . "key" "listener.security.protocol.map") -}}
{{- $clientAuth := include "kavka.setting" (dict "root" . "key" "listener.name.external.ssl.client.auth") | default (include "kavka.setting" (dict "root" . "key" "ssl.client.auth")) -}}
{{- $hasSasl := regexMatch "(?i)(^|,)\\s*EXTERNAL\\s*:\\s*SASL_" $protocols -}}
{{- $hasMtls := and (regexMatch "(?i)(^|,)\\s*EXTERNAL\\s*:\\s*SSL" $protocols) (eq (lower $clientAuth) "required") -}}
{{- if not (or $hasSasl $hasMtls) -}}
{{- fail "external.enabled needs authentication on the listener EXTERNAL: set security.enabled=true, configure SASL or mTLS in config, or set external.allowAnonymous=true" -}}
{{- end -}}
{{- if eq (include "kavka.setting" (dict "root" . "key" "kavka.security.transition") | lower) "true" -}}
{{- fail "the listener EXTERNAL accepts unauthenticated clients during a security transition: set external.allowAnonymous=true until it ends" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* Certificates are public. A reference to a config provider, such as ${file:PATH:KEY}, is no secret either. */}}
{{- define "kavka.checkSecrets" -}}
{{- range $key, $value := .Values.config -}}
{{- $name := lower $key | trim -}}
{{- $literal := regexReplaceAll "\\$\\{[^}:]+:[^}]+\\}" (include "kavka.oneLine" $value) "" | replace "\\n" " " -}}
{{- $isSecret := false -}}
{{- if hasSuffix "sasl.jaas.config" $name -}}
  {{- /* Only a login module, its flag and a user name may remain. */ -}}
  {{- $isSecret = not (regexMatch "^(\\S+\\s+\\w+(\\s+(username=\"[^\"]*\"|[\\w.-]+=(\"\")?))*\\s*;)?$" $literal) -}}
{{- else if eq $name "kavka.http.users" -}}
  {{- $isSecret = not (regexMatch "^([^:,]+:\\s*(,|$))*$" $literal) -}}
{{- else if regexMatch "(password|passphrase|secret|(keystore|secret|access)\\.key|access\\.key\\.id)$" $name -}}
  {{- $isSecret = ne $literal "" -}}
{{- else if hasPrefix "kavka.bucket." $name -}}
  {{- $isSecret = regexMatch "[@?]" $literal -}}
{{- end -}}
{{- if $isSecret -}}
{{- $variable := upper $key | replace "_" "__" | replace "-" "___" | replace "." "_" -}}
{{- $advice := ternary "use bucket.existingSecret" (printf "put it into a Secret as KAFKA_%s, and name that Secret in envFrom" $variable) (hasPrefix "kavka.bucket." $name) -}}
{{- fail (printf "config.%s cannot be set, because it would be stored in a ConfigMap: %s" $key $advice) -}}
{{- end -}}
{{- end -}}
{{- end }}
