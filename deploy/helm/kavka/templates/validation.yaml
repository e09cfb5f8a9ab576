{{- /* `helm upgrade --reuse-values` from a chart without this value leaves it unset, which means enabled. */}}
{{- if and (ne (toString (.Values.validation | default dict).enabled) "false") (not (include "kavka.createsSecuritySecret" .)) }}
{{- $name := include "kavka.name" . }}
{{- /* The lowest ordinal is a controller. The highest is a broker only, if there is such a node. */}}
{{- $ordinals := ternary (list 0) (list 0 (sub .Values.nodes 1)) (eq (int .Values.nodes) (int .Values.controllers)) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-validate
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations: {{- include "kavka.hook" (dict "stages" (list "before") "weight" -3) | nindent 4 }}
data:
  {{- include "kavka.clusterFiles" . | nindent 2 }}
  validate.sh: | {{- .Files.Get "files/validate.sh" | trim | nindent 4 }}
---
# Runs before the nodes' ConfigMap changes, because every pod that restarts reads that ConfigMap.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-validate
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations: {{- include "kavka.jobHook" (dict "stages" (list "before") "weight" -2) | nindent 4 }}
spec:
  backoffLimit: 0
  template:
    {{- include "kavka.jobPod" . | nindent 4 }}
      automountServiceAccountToken: false
      # As in a node's pod, the user's variables apply only to the second step.
      # The state is not mounted, because it lists the former voters until the scaling Job has run.
      initContainers:
        {{- range $ordinals }}
        - name: properties-{{ . }}
          {{- include "kavka.jobContainer" $ | nindent 10 }}
          command: [node, /etc/kavka/cluster/node-properties.mjs, /etc/kavka/cluster/server.properties, /etc/kavka/node/{{ . }}.properties]
          env:
            - {name: POD_NAME, value: {{ $name }}-{{ . }}}
            {{- include "kavka.nodePropertiesEnv" $ | nindent 12 }}
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
        {{- end }}
      containers:
        - name: validate
          {{- include "kavka.jobContainer" . | nindent 10 }}
          command: [sh, /etc/kavka/cluster/validate.sh, /etc/kavka/node]
          {{- with include "kavka.nodeEnv" . | trim }}
          env: {{- . | nindent 12 }}
          {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
            {{- with include "kavka.volumeMounts" . | trim }}{{ . | nindent 12 }}{{ end }}
      volumes:
        {{- with include "kavka.nodeVolumes" . | trim }}{{ . | nindent 8 }}{{ end }}
        - {name: cluster, configMap: {name: {{ $name }}-validate}}
        - {name: node, emptyDir: {}}
        - {name: data, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
{{- end }}
