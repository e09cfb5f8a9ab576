# `helm test`: creates a topic, then produces and consumes one record.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "kavka.name" . }}-test
  labels:
    {{ include "kavka.chartLabel" . }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- if (include "kavka.clientConfig" .) }}
  volumes: {{- include "kavka.clientVolumes" . | trim | nindent 4 }}
  {{- end }}
  securityContext: {{- include "kavka.podSecurityContext" . | nindent 4 }}
  containers:
    - name: test
      image: {{ include "kavka.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- $config := "" }}
      {{- with (include "kavka.clientConfig" .) }}
      {{- $config = printf " --command-config %s" (squote .) }}
      volumeMounts: {{- include "kavka.volumeMounts" $ | trim | nindent 8 }}
      {{- end }}
      command:
        - sh
        - -ec
        - |
          kafka-topics --bootstrap-server "$SERVER"{{ $config }} --create --if-not-exists --topic helm-test
          echo "$(date)" | kafka-console-producer --bootstrap-server "$SERVER"{{ $config }} --topic helm-test
          kafka-console-consumer --bootstrap-server "$SERVER"{{ $config }} --topic helm-test --from-beginning --max-messages 1 --timeout-ms 30000
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop: [ALL]
      env:
        - name: SERVER
          value: {{ include "kavka.name" . }}:9092
