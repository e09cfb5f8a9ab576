# metric_relabel_configs for dashboards that were written for Kafka. They add no series.
# Strimzi selects a cluster by these labels, and expects its name at the start of a pod's name.
- {source_labels: [__name__, job], regex: "(?:kafka|process)_.+;(.+)", target_label: strimzi_io_cluster}
- {source_labels: [strimzi_io_cluster, instance], regex: "(.+);(.+)", target_label: kubernetes_pod_name, replacement: "${1}-${2}"}
- {source_labels: [__name__, job], regex: "kafka_server_raftmetrics_.+;(.+)", target_label: strimzi_io_name, replacement: "${1}-kafka"}
# Confluent selects a cluster by `env`. A target's own label is kept.
- {source_labels: [env, strimzi_io_cluster], regex: ";(.+)", target_label: env}
- {source_labels: [__name__, clientId], regex: "kafka_server_replicafetchermanager_.+;(.+)", target_label: clientid}
# kafka_exporter is one instance for the whole cluster. kubernetes_pod_name still tells the nodes apart.
- {source_labels: [__name__, namespace, job], separator: /, regex: "kafka_(?:topic_partition[a-z_]+|consumergroup_(?:current_offset|lag))//?(.+)", target_label: instance}
