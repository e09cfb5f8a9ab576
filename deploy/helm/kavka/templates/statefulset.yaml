{{- if and .Values.external.enabled (lt (len .Values.external.addresses) (int .Values.nodes)) }}
{{- fail (printf "external.addresses needs %d entries, one for each node" (int .Values.nodes)) }}
{{- end }}
{{- if gt (int .Values.controllers) (int .Values.nodes) }}
{{- fail "controllers must not exceed nodes: every controller is one of the nodes" }}
{{- end }}
{{- include "kavka.checkStorage" . }}
{{- $brokers := include "kavka.brokersOfPod" . | fromJsonArray }}
{{- $scheme := ternary ", scheme: HTTPS" "" (eq (include "kavka.httpScheme" .) "https") }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "kavka.name" . }}
  labels: {{- include "kavka.labels" . | nindent 4 }}
  annotations:
    kavka/nodes: {{ quote .Values.nodes }}
    kavka/controllers: {{ quote .Values.controllers }}
    kavka/processes: {{ include "kavka.processes" . | quote }}
spec:
  replicas: {{ .Values.nodes }}
  serviceName: {{ include "kavka.name" . }}-nodes
  # No pod is ready without a majority of the controllers, so pods start in parallel.
  # updateStrategy must stay unset, because files/rollout.mjs changes it during an upgrade.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "kavka.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "kavka.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ include "kavka.configChecksum" . }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      serviceAccountName: {{ include "kavka.name" . }}
      automountServiceAccountToken: false
      # A Service named kafka would inject variables that look like Kafka settings.
      enableServiceLinks: false
      # `kavka chaos` kills and pauses the node from inside its container, which is impossible for process 1.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .Values.affinity }}
      affinity: {{- toYaml .Values.affinity | nindent 8 }}
      {{- else }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "kavka.selector" . | nindent 20 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ .Values.rack.label }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "kavka.selector" . | nindent 14 }}
      {{- end }}
      {{- $pod := dict "Values" .Values "Capabilities" .Capabilities "fsGroupChangePolicy" "OnRootMismatch" }}
      securityContext: {{- include "kavka.podSecurityContext" $pod | nindent 8 }}
      initContainers:
        - name: properties
          image: {{ include "kavka.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [node, /etc/kavka/cluster/node-properties.mjs, /etc/kavka/cluster/server.properties, /etc/kavka/node/server.properties]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            {{- include "kavka.nodePropertiesEnv" . | nindent 12 }}
            {{- if not (include "kavka.scales" .) }}
            - name: FIXED_CONTROLLERS
              valueFrom: {configMapKeyRef: {name: {{ include "kavka.name" . }}-quorum, key: controllers}}
            {{- end }}
            {{- if .Values.rack.enabled }}
            - name: RACK_LABEL
              value: {{ .Values.rack.label }}
            {{- end }}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: cluster, mountPath: /etc/kavka/cluster}
            - {name: node, mountPath: /etc/kavka/node}
            - {name: cluster-state, mountPath: /etc/kavka/state}
            - {name: data, mountPath: /var/lib/kafka/data, readOnly: true}
            {{- if .Values.rack.enabled }}
            - {name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}
            {{- end }}
      containers:
        - name: kavka
          image: {{ include "kavka.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [kavka, server, /etc/kavka/node/server.properties]
          {{- with include "kavka.nodeEnv" . | trim }}
          env: {{- . | nindent 12 }}
          {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range $brokers }}
            - {name: kafka{{ .suffix }}, containerPort: {{ add 9092 .offset }}}
            {{- end }}
            - {name: controller, containerPort: 9093}
            {{- if .Values.external.enabled }}
            {{- range $brokers }}
            - {name: external{{ .suffix }}, containerPort: {{ add 9094 .offset }}}
            {{- end }}
            {{- end }}
            {{- if (.Values.restProxy | default dict).enabled }}
            - {name: rest-proxy, containerPort: 8082}
            {{- end }}
            - {name: http, containerPort: 8080}
            {{- if (.Values.schemaRegistry | default dict).enabled }}
            - {name: schema-registry, containerPort: 8081}
            {{- end }}
          # After an unclean shutdown, a node recovers its logs before it listens. With an empty volume, it first waits
          # for a controller. A restart shortens neither, so the limit is a week.
          startupProbe:
            httpGet: {path: /healthz, port: http{{ $scheme }}}
            periodSeconds: 2
            failureThreshold: 302400
          # Checks only that the process responds, because a restart cannot fix other failures.
          livenessProbe:
            httpGet: {path: /healthz, port: http{{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http{{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: *restricted
          volumeMounts:
            - {name: node, mountPath: /etc/kavka/node}
            - {name: data, mountPath: /var/lib/kafka/data}
            - {name: tmp, mountPath: /tmp}
            {{- with include "kavka.volumeMounts" . | trim }}{{ . | nindent 12 }}{{ end }}
      volumes:
        {{- with include "kavka.nodeVolumes" . | trim }}{{ . | nindent 8 }}{{ end }}
        - name: cluster
          configMap:
            name: {{ include "kavka.name" . }}
        # Written by files/scale.mjs.
        - name: cluster-state
          configMap:
            name: {{ include "kavka.name" . }}-state
            optional: true
        - name: node
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        {{- if .Values.rack.enabled }}
        - name: token
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap:
                  name: kube-root-ca.crt
                  items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
  volumeClaimTemplates: {{- include "kavka.claimTemplates" . | nindent 4 }}
