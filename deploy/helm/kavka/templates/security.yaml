{{- include "kavka.checkSecurityIsKept" . }}
{{- if and (include "kavka.isSecured" .) (not .Values.security.existingSecret) }}
{{- $name := include "kavka.name" . }}
{{- $storedCa := lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name) | dig "data" dict }}
{{- $installed := lookup "v1" "Secret" .Release.Namespace (include "kavka.securitySecret" .) }}
{{- $stored := dig "data" dict $installed }}
{{- $ca := dict }}
{{- if $storedCa }}
{{- $ca = buildCustomCert (get $storedCa "authority.pem") (get $storedCa "authority-key.pem") }}
{{- else if $stored }}
{{- fail (printf "the Secret %s-ca is missing, and nodes and clients would not trust a new CA. Restore it, or set security.existingSecret=%s-security" $name $name) }}
{{- else }}
{{- $ca = genCA (printf "Kavka cluster authority %s" (now | unixEpoch)) 3650 }}
{{- end }}
{{- $hosts := include "kavka.certificateHosts" . | fromJsonArray }}
{{- $checksum := toJson $hosts | sha256sum }}
{{- $issued := dig "metadata" "annotations" "kavka/issued" "0" $installed }}
{{- $certificate := get $stored "node.pem" }}
{{- /* A certificate is valid for two years. An upgrade in the second year renews it. */}}
{{- if or (ne $checksum (dig "metadata" "annotations" "checksum/hosts" "" $installed)) (gt (sub (now | unixEpoch) $issued) 31536000) }}
{{- $ips := list }}
{{- $names := list }}
{{- range $hosts }}{{ if regexMatch "^[0-9.]+$|:" . }}{{ $ips = append $ips . }}{{ else }}{{ $names = append $names . }}{{ end }}{{ end }}
{{- $new := genSignedCert $name $ips $names 730 $ca }}
{{- $certificate = print $new.Key $new.Cert | b64enc }}
{{- $issued = now | unixEpoch }}
{{- end }}
{{- $administrator := list
  (printf "bootstrap.servers=%s.%s.svc.%s:9092" $name .Release.Namespace .Values.clusterDomain)
  "security.protocol=SASL_SSL"
  "ssl.truststore.type=PEM"
  "ssl.truststore.location=/etc/kavka/security/authority.pem"
  "sasl.mechanism=SCRAM-SHA-512"
  (printf `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="%s";` (randAlphaNum 32))
  ""
}}
# No pod mounts the CA's private key. Both Secrets outlive the release, like the volumes that store the users.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-ca
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    # Without `lookup`, every sync renders new credentials. The rejected change stops Argo CD before it applies them.
    argocd.argoproj.io/sync-wave: "-1"
immutable: true
data:
  authority.pem: {{ b64enc $ca.Cert }}
  authority-key.pem: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "kavka.securitySecret" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    checksum/hosts: {{ quote $checksum }}
    kavka/issued: {{ quote $issued }}
data:
  authority.pem: {{ b64enc $ca.Cert }}
  node.pem: {{ $certificate }}
  admin.properties: {{ get $stored "admin.properties" | default (join "\n" $administrator | b64enc) }}
  cluster-secret: {{ get $stored "cluster-secret" | default (randAlphaNum 32 | b64enc) }}
  metrics-username: {{ get $stored "metrics-username" | default (b64enc "kavka-prometheus") }}
  metrics-password: {{ get $stored "metrics-password" | default (randAlphaNum 32 | b64enc) }}
{{- end }}
