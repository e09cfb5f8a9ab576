nodes: 5
controllers: 3
processes: 2
image: {repository: registry.example.com/kavka, tag: "1.2", pullSecrets: [{name: registry}]}
config:
  log.retention.hours: 72
  min.insync.replicas: 1
  log.retention.bytes: 107374182400
  log.cleaner.min.cleanable.ratio: 0.3
  kavka.http.tls: true
  ssl.truststore.certificates: |
    -----BEGIN CERTIFICATE-----
    AAAA
    -----END CERTIFICATE-----
  sasl.jaas.config: |
    PlainLoginModule required \
      user_ada="${env:ADA_PASSWORD}";
storage: {size: 500Gi, className: fast}
bucket: {url: "s3://logs/shop", region: eu-west-1, endpoint: "https://minio.example.com:9000", existingSecret: bucket-keys}
serviceAccount: {annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/kavka"}}
rack: {label: topology.kubernetes.io/region}
external:
  enabled: true
  allowAnonymous: true
  type: NodePort
  addresses: ["a.example.com:30001", "b.example.com:30002", "c.example.com:30003", "d.example.com:30004", "e.example.com:30005"]
  nodePorts: [30001, 30002, 30003, 30004, 30005]
  annotations: {example.com/owner: shop}
metrics:
  serviceMonitor: {enabled: true, job: kafka-broker, labels: {release: prometheus}}
  alerts: {enabled: true, labels: {release: prometheus}}
  dashboards: {enabled: true}
podAnnotations: {example.com/team: streams}
podLabels: {team: streams}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Equal, value: kafka, effect: NoSchedule}]
priorityClassName: high
env: [{name: NODE_OPTIONS, value: "--max-old-space-size=1024"}]
envFrom: [{secretRef: {name: kafka-passwords}}]
secrets: [kafka-tls, kafka-client]
extraVolumes: [{name: keys, configMap: {name: issuer-keys}}]
extraVolumeMounts: [{name: keys, mountPath: /etc/kavka/keys}]
testClientConfig: /etc/kavka/secrets/kafka-client/client.properties
restProxy:
  enabled: true
  allowAnonymous: true
  corsOrigins: [https://shop.example.com]
console:
  enabled: true
  allowAnonymous: true
  readOnly: true
  allowedHosts: [kafka.example.com]
schemaRegistry:
  enabled: true
  allowAnonymous: true
chaos: {enabled: true, args: [--duration, 10m]}
