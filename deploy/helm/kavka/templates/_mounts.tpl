{{/* The Secret of `security`, and the user's Secrets and volumes, for the nodes and the validation Job. */}}
{{- define "kavka.nodeVolumes" -}}
{{- if include "kavka.isSecured" . }}
- name: security
  secret: {secretName: {{ include "kavka.securitySecret" . | quote }}, defaultMode: 288}
{{- end }}
{{- include "kavka.userVolumes" . }}
{{- end }}

{{/* The same for the other Jobs and `helm test`, without the nodes' keys. A Job can run before the Secret exists. */}}
{{- define "kavka.clientVolumes" -}}
{{- if include "kavka.isSecured" . }}
- name: security
  secret:
    secretName: {{ include "kavka.securitySecret" . | quote }}
    defaultMode: 288
    optional: true
    items: [{key: admin.properties, path: admin.properties}, {key: authority.pem, path: authority.pem}]
{{- end }}
{{- include "kavka.userVolumes" . }}
{{- end }}

{{- define "kavka.userVolumes" -}}
{{- range $index, $name := .Values.secrets }}
- name: secret-{{ $index }}
  secret: {secretName: {{ quote $name }}, defaultMode: 288}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The mounts of either list of volumes. */}}
{{- define "kavka.volumeMounts" -}}
{{- if include "kavka.isSecured" . }}
- {name: security, mountPath: /etc/kavka/security, readOnly: true}
{{- end }}
{{- range $index, $name := .Values.secrets }}
- {name: secret-{{ $index }}, mountPath: /etc/kavka/secrets/{{ $name }}, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}
