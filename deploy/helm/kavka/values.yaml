# The number of pods. To scale, change it with `helm upgrade`, never with `kubectl scale`.
# The chart rebalances after it adds brokers, and decommissions the highest-numbered ones before it removes them.
nodes: 3
# The number of nodes that are also controllers, at most `nodes`. Use 3 or 5, or 1 for a single node.
# The first change converts the quorum to a dynamic one. The nodes can then not be downgraded below 0.3.0.
controllers: 3

# The number of brokers in each pod (kavka.processes). Give each one about two cores and 1Gi in `resources`.
# Each further broker adds 1000 to the pod's node ID, and 10 to its client ports: 9102, 9112 and so on.
processes: 1

# TLS, SASL and ACLs, and HTTPS with credentials on the HTTP ports, as with `kavka secure`.
security:
  # Off by default. If a release is secured, an upgrade without this value fails, and only `false` opens the cluster.
  enabled: null
  # By default, the chart generates the Secrets NAME-security and NAME-ca. Argo CD needs an existing Secret, with the keys
  # node.pem, authority.pem, admin.properties, cluster-secret, metrics-username and metrics-password.
  existingSecret: ""
  # Names and IP addresses for the generated certificate, in addition to the Services and external.addresses.
  hosts: []
  # For a running cluster: the nodes also accept their current clients, and do not enforce ACLs yet.
  transition: false
  # If false, every authenticated user can do everything.
  acls: true
  # If false, the HTTP ports use plain HTTP, for a proxy that terminates TLS.
  httpTls: true
  # If false, everyone can read the metrics, which name topics, groups and users.
  metricsAuth: true

# The Jobs that apply changes of `nodes`, `controllers` and `processes`.
scaling:
  # If false, you must decommission brokers and rebalance yourself, and `controllers` cannot change.
  # The immutable ConfigMap NAME-quorum then holds that number.
  enabled: true
  # For example, to exclude the Jobs from a service mesh.
  podLabels: {}
  podAnnotations: {}
  # By default, a Job requests 100m CPU and 128Mi, and is limited to 1 CPU and 512Mi.
  resources: {}

# A Job that checks the new configuration with the new image, before an upgrade or a rollback changes any pod.
# It uses the labels, annotations and resources of `scaling`.
validation:
  # Set it to false if the same upgrade creates a Secret or a volume that the nodes use, because the Job would wait for it.
  enabled: true

# The Jobs that restart the pods in an upgrade or a rollback. They use the labels, annotations and resources of `scaling`.
rollout:
  # If false, Kubernetes restarts the pods. It can stop a pod while another one is down.
  enabled: true

# A Job that runs `kavka apply` after each install and upgrade. It uses the credentials, labels and annotations of `scaling`.
apply:
  # An existing ConfigMap with the YAML and schema files: kubectl create configmap shop --from-file=DIRECTORY
  configMap: ""
  # Secrets whose keys become variables of the Job, for `password: {env: NAME}`.
  envFrom: []
  #  - secretRef: {name: shop-passwords}
  # Further options, such as [--allow-unsecured].
  args: []

# A suspended CronJob that runs `kavka chaos`. Start it with `kubectl create job chaos --from=cronjob/NAME-chaos`.
# It uses the credentials, labels and annotations of `scaling`.
chaos:
  enabled: false
  # Further options, such as [--duration, 10m].
  args: []
  # By default, the Job requests 250m CPU and 256Mi, and is limited to 1Gi.
  resources: {}

image:
  repository: kavka
  # Defaults to the chart's version.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Keys of Kafka's server.properties. They override the defaults in templates/_properties.tpl.
# A change causes a rolling restart.
# The chart sets listeners, advertised.listeners, node.id and process.roles, and rejects them here.
# It also rejects passwords and keys, because `config` is stored in a ConfigMap. Pass those in `envFrom`.
config: {}
#  log.retention.hours: 72
#  kavka.backup.enable: true   # needs `bucket`

# Kubernetes cannot change these values in a StatefulSet. An upgrade that changes them fails, and prints the procedure.
storage:
  size: 100Gi
  # Defaults to the cluster's default StorageClass.
  className: ""
  accessModes: [ReadWriteOnce]

# The bucket for tiered storage and the continuous backup. Other kavka.bucket.* keys belong in `config`.
bucket:
  # s3://BUCKET/PREFIX, with a separate prefix for each cluster.
  url: ""
  region: ""
  # The address of a store other than Amazon S3, such as https://minio.example.com:9000.
  endpoint: ""
  # An existing Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave it empty to use an IAM role.
  existingSecret: ""

# The service account of the nodes. An annotation gives them an IAM role through web identity.
serviceAccount:
  annotations: {}
  #  eks.amazonaws.com/role-arn: arn:aws:iam::123456789012:role/kavka

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

# Sets broker.rack from this label of the host, so that the replicas of a partition are spread across zones.
rack:
  enabled: true
  label: topology.kubernetes.io/zone

# Creates one Service per node for clients outside Kubernetes.
external:
  enabled: false
  # Required if the listener EXTERNAL has neither SASL nor mTLS. Everyone who reaches it then acts as User:ANONYMOUS.
  allowAnonymous: false
  # LoadBalancer or NodePort
  type: LoadBalancer
  # The advertised address of each node: a load balancer's name and port, or a host and its node port.
  addresses: []
  #  - kafka-0.example.com:9094
  # With NodePort, the port of each node.
  nodePorts: []
  annotations: {}

# The REST Proxy, on port 8082 of the Service NAME-rest.
restProxy:
  enabled: false
  # Required if no listener authenticates clients. Everyone who reaches port 8082 then acts as User:ANONYMOUS.
  allowAnonymous: false
  # The origins whose web pages may call it, such as https://shop.example.com.
  corsOrigins: []

# The web console and the HTTP API, on port 8080 of the Service NAME-console.
console:
  enabled: false
  # Required if no listener authenticates clients. Everyone who reaches port 8080 then acts as User:ANONYMOUS.
  allowAnonymous: false
  readOnly: false
  # Host names in addition to those of the Service, such as the host of an Ingress.
  allowedHosts: []

# The schema registry, on port 8081 of the Service NAME-schemas.
schemaRegistry:
  enabled: false
  # Required if no listener authenticates clients. Everyone who reaches port 8081 then acts as User:ANONYMOUS.
  allowAnonymous: false

metrics:
  # These need the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    # The label `job`. Default: the release name. Confluent's dashboards need kafka-broker.
    job: ""
    # Applies with kavka.http.tls. By default, Prometheus verifies the certificate only with `security`.
    tlsConfig: {}
    #  serverName: kafka-kavka
    #  ca: {secret: {name: kafka-tls, key: ca.pem}}
    # For your own kavka.http.users. With `security`, Prometheus has its own credential by default.
    basicAuth: {}
    #  username: {name: kafka-metrics, key: username}
    #  password: {name: kafka-metrics, key: password}
    labels: {}
  alerts:
    enabled: false
    labels: {}
  # Creates a ConfigMap for Grafana's dashboard sidecar.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"

# Restricts the controller port to the nodes. The client and metrics ports stay open.
networkPolicy:
  enabled: true

# The number of nodes that can be unavailable while hosts are drained.
podDisruptionBudget:
  maxUnavailable: 1

# Time for a controlled shutdown. With several `processes`, a pod stops in two steps of at most 80 s each.
terminationGracePeriodSeconds: 180

clusterDomain: cluster.local
nameOverride: ""
podAnnotations: {}
podLabels: {}
# Overrides fields in the security context of all pods. By default, runAsUser, runAsGroup and fsGroup are 1000.
# On OpenShift, the chart leaves them unset, and OpenShift assigns them.
podSecurityContext: {}
nodeSelector: {}
tolerations: []
# By default, the nodes prefer different hosts and zones.
affinity: {}
priorityClassName: ""
# Environment variables of the nodes, as in a pod spec.
env: []
# Secrets and ConfigMaps whose keys become variables of the nodes, such as KAFKA_KAVKA_CLUSTER_SECRET.
envFrom: []
#  - secretRef: {name: kafka-passwords}

# Names of existing Secrets. Each is mounted read-only in /etc/kavka/secrets/NAME.
secrets: []
# Other volumes of the nodes and their mounts, as in a pod spec.
extraVolumes: []
extraVolumeMounts: []
# The client properties file of the Jobs and `helm test`, in one of these mounts. With `security`, they run as admin by default.
testClientConfig: ""
