# Scrapes the three nodes of compose.yaml and evaluates the alert rules.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: kavka
    static_configs:
      - targets: [kafka-1:8080, kafka-2:8080, kafka-3:8080]
    # A copy of helm/kavka/monitoring/relabeling.yaml, because Prometheus cannot include it.
    metric_relabel_configs:
      - {source_labels: [__name__, job], regex: "(?:kafka|process)_.+;(.+)", target_label: strimzi_io_cluster}
      - {source_labels: [strimzi_io_cluster, instance], regex: "(.+);(.+)", target_label: kubernetes_pod_name, replacement: "${1}-${2}"}
      - {source_labels: [__name__, job], regex: "kafka_server_raftmetrics_.+;(.+)", target_label: strimzi_io_name, replacement: "${1}-kafka"}
      - {source_labels: [env, strimzi_io_cluster], regex: ";(.+)", target_label: env}
      - {source_labels: [__name__, clientId], regex: "kafka_server_replicafetchermanager_.+;(.+)", target_label: clientid}
      - {source_labels: [__name__, namespace, job], separator: /, regex: "kafka_(?:topic_partition[a-z_]+|consumergroup_(?:current_offset|lag))//?(.+)", target_label: instance}
