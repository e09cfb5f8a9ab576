# Input for `promtool test rules`. Every alert has a case in which it fires.
rule_files: [../../../deploy/helm/kavka/monitoring/alerts.yaml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: kavka_log_directory_total_bytes{job="kavka", instance="a:8080", directory="/data"}
        values: 1000x60
      - series: kavka_log_directory_usable_bytes{job="kavka", instance="a:8080", directory="/data"}
        values: 500x20 100x40
      - series: kafka_log_logmanager_offlinelogdirectorycount{job="kavka", instance="a:8080"}
        values: 0x30 1x30
      - series: kavka_certificate_expiry_timestamp_seconds{job="kavka", instance="a:8080", listener="CLIENTS"}
        values: 1211400x60
      - series: kavka_certificate_expiry_timestamp_seconds{job="kavka", instance="a:8080", listener="INTERNAL"}
        values: 9000000x60
      - series: kavka_risky_leader_elections_total{job="kavka", instance="a:8080"}
        values: 0x30 1x30
      - series: kavka_log_lost_offsets{job="kavka", instance="a:8080", topic="orders", partition="0"}
        values: _x30 20x70
      - series: kavka_log_set_aside_bytes{job="kavka", instance="a:8080", directory="/data"}
        values: 0x30 700x10 0x20
      - series: kavka_log_stray_logs{job="kavka", instance="a:8080", directory="/data"}
        values: 0x30 2x10 0x20
      - series: kafka_consumergroup_lag_sum{job="kavka", consumergroup="shop", topic="orders"}
        values: 0+100x60
      - series: kafka_consumergroup_lag_sum{job="kavka", consumergroup="steady", topic="orders"}
        values: 5000x60
      - series: nodejs_eventloop_lag_p99_seconds{job="kavka", instance="a:8080"}
        values: 0.01x30 0.8x30
      - series: kafka_server_kafkaserver_brokerstate{job="kavka", instance="a:8080"}
        values: 3x60
      - series: kavka_log_directory_full{job="kavka", instance="a:8080", directory="/data"}
        values: 0x29 1x30
    alert_rule_test:
      - {alertname: KafkaLogDirectoryFull, eval_time: 29m, exp_alerts: []}
      - alertname: KafkaLogDirectoryFull
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", directory: /data, severity: critical}
            exp_annotations:
              summary: Log directory /data of a:8080 is full
              description: Its disk has run out of bytes or inodes, so it accepts no records. Remove other programs' files from the disk, delete a topic or its records, lower its retention, or enlarge the disk.
              runbook: docs/runbook.md#kafkalogdirectoryfull
      - {alertname: KafkaDiskFillsUp, eval_time: 15m, exp_alerts: []}
      - alertname: KafkaDiskFillsUp
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", directory: /data, severity: warning}
            exp_annotations:
              summary: Log directory /data of a:8080 has 10% free space
              description: The disk is 85% full, or was predicted within the last hour to be full in 45 minutes. A full disk accepts no records. Lower retention.ms of the largest topics, enlarge the disk, or reassign partitions.
              runbook: docs/runbook.md#kafkadiskfillsup
      - {alertname: KafkaLogDirectoryFailed, eval_time: 29m, exp_alerts: []}
      - alertname: KafkaLogDirectoryFailed
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", severity: critical}
            exp_annotations:
              summary: A log directory of a:8080 is offline
              description: Its replicas are offline. The node's log names the directory and the error. Repair or replace the disk, then restart the node.
              runbook: docs/runbook.md#kafkalogdirectoryfailed
      - {alertname: KafkaCertificateExpires, eval_time: 29m, exp_alerts: []}
      - alertname: KafkaCertificateExpires
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", listener: CLIENTS, severity: warning}
            exp_annotations:
              summary: "The TLS certificate of listener CLIENTS on a:8080 expires in 13d 23h 55m 0s"
              description: After it expires, clients and other nodes cannot connect. Replace the key store, which the node reloads without a restart. `kavka secure` renews the certificates that it issued.
              runbook: docs/runbook.md#kafkacertificateexpires
      - alertname: KafkaUncleanElection
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, severity: critical}
            exp_annotations:
              summary: kavka elected a leader that may lack acknowledged records
              description: An unclean leader election can lose data. Possible causes are unclean.leader.election.enable=true, `kafka-leader-election --election-type UNCLEAN`, or an unclean shutdown of the last replica with flush.messages above 1.
              runbook: docs/runbook.md#kafkauncleanelection
      - {alertname: KafkaUncleanElection, eval_time: 55m, exp_alerts: []}
      - alertname: KafkaRecordsLost
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", topic: orders, partition: "0", severity: critical}
            exp_annotations:
              summary: Partition orders-0 has lost 20 offsets
              description: The records were corrupt or missing on every replica. The log event records-lost names the offsets.
              runbook: docs/runbook.md#kafkarecordslost
      - {alertname: KafkaRecordsLost, eval_time: 95m, exp_alerts: []}
      - alertname: KafkaRecordsSetAside
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", directory: /data, severity: warning}
            exp_annotations:
              summary: Log directory /data of a:8080 holds set-aside records
              description: A replica removed committed or corrupt records from its log and kept them in a directory that ends in -aside. The partition may lack them. Check the records, then remove the directory.
              runbook: docs/runbook.md#kafkarecordssetaside
      - {alertname: KafkaRecordsSetAside, eval_time: 55m, exp_alerts: []}
      - alertname: KafkaStrayLogs
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", directory: /data, severity: warning}
            exp_annotations:
              summary: Log directory /data of a:8080 holds stray logs
              description: The node keeps records that no partition serves, or a corrupt metadata log. They may be the only copy. Recover what you need, then remove the files. kavka cluster health names them.
              runbook: docs/runbook.md#kafkastraylogs
      - alertname: KafkaGroupFallsBehind
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kavka, consumergroup: shop, topic: orders, severity: warning}
            exp_annotations:
              summary: The consumer lag of group shop on topic orders is 3000 records and growing
              description: Retention can delete records before the group reads them. `kavka group describe` gives the cause if it is known.
              runbook: docs/runbook.md#kafkagroupfallsbehind
      - alertname: KafkaNodeOverloaded
        eval_time: 40m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", severity: warning}
            exp_annotations:
              summary: "a:8080 is overloaded: its p99 event loop lag is 800ms"
              description: The node is short of CPU, or its host is swapping. Reassign partitions to other brokers, or add nodes.
              runbook: docs/runbook.md#kafkanodeoverloaded

  - name: the whole cluster is down for more than a day, then returns
    interval: 1m
    input_series:
      - series: up{job="shop", instance="a:8080"}
        values: 1x9 0x1499 1x10
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="a:8080"}
        values: 3x9 stale _x1499 3x10
      - series: up{job="shop", instance="b:8080"}
        values: 1x9 0x1510
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="b:8080"}
        values: 3x9 stale
      - series: up{job="postgres", instance="a:8080"}
        values: 0x1520
    alert_rule_test:
      - {alertname: KafkaClusterDown, eval_time: 9m, exp_alerts: []}
      - alertname: KafkaClusterDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "Prometheus cannot scrape any broker of shop"
              description: The whole cluster is down, or its metrics ports (kavka.http.port) are unreachable. The other alerts cannot fire without metrics.
              runbook: docs/runbook.md#kafkaclusterdown
      - alertname: KafkaClusterDown
        eval_time: 25h
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "Prometheus cannot scrape any broker of shop"
              description: The whole cluster is down, or its metrics ports (kavka.http.port) are unreachable. The other alerts cannot fire without metrics.
              runbook: docs/runbook.md#kafkaclusterdown
      - {alertname: KafkaClusterDown, eval_time: 25h15m, exp_alerts: []}

  - name: service discovery drops all targets
    interval: 1m
    input_series:
      - series: up{job="shop", instance="a:8080"}
        values: 1x9 stale
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="a:8080"}
        values: 3x9 stale
    alert_rule_test:
      - alertname: KafkaClusterDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "Prometheus cannot scrape any broker of shop"
              description: The whole cluster is down, or its metrics ports (kavka.http.port) are unreachable. The other alerts cannot fire without metrics.
              runbook: docs/runbook.md#kafkaclusterdown
      - {alertname: KafkaClusterDown, eval_time: 25h, exp_alerts: []}

  - name: a cluster with the default job name never started
    interval: 1m
    input_series:
      - series: up{job="kavka", instance="a:8080"}
        values: 0x10
    alert_rule_test:
      - alertname: KafkaClusterDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: kavka, severity: critical}
            exp_annotations:
              summary: "Prometheus cannot scrape any broker of kavka"
              description: The whole cluster is down, or its metrics ports (kavka.http.port) are unreachable. The other alerts cannot fire without metrics.
              runbook: docs/runbook.md#kafkaclusterdown

  - name: one broker is down
    interval: 1m
    input_series:
      - series: up{job="shop", instance="a:8080"}
        values: 1x30
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="a:8080"}
        values: 3x30
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="shop", instance="a:8080"}
        values: 1x30
      - series: up{job="shop", instance="b:8080"}
        values: 1x9 0x20
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="b:8080"}
        values: 3x9 stale
      - series: kafka_controller_kafkacontroller_fencedbrokercount{job="shop", instance="a:8080"}
        values: 0x9 1x20
      - series: kafka_controller_kafkacontroller_offlinepartitionscount{job="shop", instance="a:8080"}
        values: 0x9 2x20
      - series: kafka_server_replicamanager_underminisrpartitioncount{job="shop", instance="a:8080"}
        values: 0x9 3x20
      - series: kafka_server_replicamanager_underreplicatedpartitions{job="shop", instance="a:8080"}
        values: 0x9 4x20
    alert_rule_test:
      - {alertname: KafkaClusterDown, eval_time: 25m, exp_alerts: []}
      - {alertname: KafkaNoActiveController, eval_time: 25m, exp_alerts: []}
      - {alertname: KafkaBrokerDown, eval_time: 9m, exp_alerts: []}
      - {alertname: KafkaNodeNotScraped, eval_time: 9m, exp_alerts: []}
      - {alertname: KafkaPartitionsWithoutLeader, eval_time: 9m, exp_alerts: []}
      - {alertname: KafkaWritesRefused, eval_time: 9m, exp_alerts: []}
      - {alertname: KafkaReplicaMissing, eval_time: 15m, exp_alerts: []}
      - alertname: KafkaBrokerDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "1 of the brokers of shop are down"
              description: The controller has fenced these brokers, because they have stopped or cannot reach it. `kavka cluster health` names them.
              runbook: docs/runbook.md#kafkabrokerdown
      - alertname: KafkaNodeNotScraped
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, instance: "b:8080", severity: warning}
            exp_annotations:
              summary: "b:8080 cannot be scraped"
              description: The process is down, or its metrics port (kavka.http.port) is unreachable.
              runbook: docs/runbook.md#kafkanodenotscraped
      - alertname: KafkaPartitionsWithoutLeader
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "2 partitions of shop are offline"
              description: These partitions have no leader and cannot be read or written. `kavka cluster health` names them and the cause.
              runbook: docs/runbook.md#kafkapartitionswithoutleader
      - alertname: KafkaWritesRefused
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "3 partitions of shop are under min ISR and reject writes with acks=all"
              description: Fewer replicas are in sync than min.insync.replicas. `kavka cluster health` names the partitions and the cause.
              runbook: docs/runbook.md#kafkawritesrefused
      - alertname: KafkaReplicaMissing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "4 partitions of shop are under-replicated"
              description: Replicas are missing from the ISR. `kavka cluster health` names the partitions and the cause.
              runbook: docs/runbook.md#kafkareplicamissing

  - name: the quorum loses its leader, then all dedicated controllers stop
    interval: 1m
    input_series:
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="a:8080"}
        values: 3x40
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="shop", instance="c:8080"}
        values: 1x9 0x9 stale
    alert_rule_test:
      - {alertname: KafkaNoActiveController, eval_time: 9m, exp_alerts: []}
      - alertname: KafkaNoActiveController
        eval_time: 15m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "shop has 0 active controllers"
              description: Leader elections and topic creation need one active controller. A majority of controller.quorum.voters must run and reach each other.
              runbook: docs/runbook.md#kafkanoactivecontroller
      - alertname: KafkaNoActiveController
        eval_time: 35m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "shop has 0 active controllers"
              description: Leader elections and topic creation need one active controller. A majority of controller.quorum.voters must run and reach each other.
              runbook: docs/runbook.md#kafkanoactivecontroller

  - name: a DLQ is blocked briefly on one broker and for ten minutes on another
    interval: 1m
    input_series:
      - series: kavka_share_dlq_blocked_partitions{job="shop", instance="a:8080"}
        values: 0x9 2x9 0x10
      - series: kavka_share_dlq_blocked_partitions{job="shop", instance="b:8080"}
        values: 0x13 1x2 0x13
    alert_rule_test:
      - {alertname: KafkaDeadLetterQueueBlocked, eval_time: 14m, exp_alerts: []}
      - alertname: KafkaDeadLetterQueueBlocked
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shop, instance: "a:8080", severity: warning}
            exp_annotations:
              summary: "2 share partitions on a:8080 cannot write to their dead-letter queue (DLQ)"
              description: The affected share partitions eventually stop delivering. `kavka cluster health` names each group and the cause. Check that the DLQ topic exists, is enabled and accepts writes.
              runbook: docs/runbook.md#kafkadeadletterqueueblocked
      - {alertname: KafkaDeadLetterQueueBlocked, eval_time: 21m, exp_alerts: []}

  - name: records fail briefly in one share group and for long in another
    interval: 1m
    input_series:
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="workers", cause="failing-records"}
        values: 1x20
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="mailers", cause="failing-records"}
        values: _x10 1x3 stale
    alert_rule_test:
      - {alertname: KafkaShareRecordsFailing, eval_time: 9m, exp_alerts: []}
      - alertname: KafkaShareRecordsFailing
        eval_time: 12m
        exp_alerts:
          - exp_labels: {job: shop, consumergroup: workers, severity: warning}
            exp_annotations:
              summary: "Share group workers of shop keeps failing to process records"
              description: The broker redelivers them until a member accepts or rejects them. `kavka group describe` names the partitions and offsets.
              runbook: docs/runbook.md#kafkasharerecordsfailing

  - name: one broker blocks tombstone removal on two leaders, and another only during a restart
    interval: 1m
    input_series:
      - series: kavka_tombstone_removal_blocked_partitions{job="shop", instance="a:8080", replica="3"}
        values: 4x70 stale
      - series: kavka_tombstone_removal_blocked_partitions{job="shop", instance="b:8080", replica="3"}
        values: 1x70 stale
      - series: kavka_tombstone_removal_blocked_partitions{job="shop", instance="a:8080", replica="2"}
        values: _x55 1x10 stale
    alert_rule_test:
      - {alertname: KafkaTombstoneRemovalBlocked, eval_time: 59m, exp_alerts: []}
      - alertname: KafkaTombstoneRemovalBlocked
        eval_time: 61m
        exp_alerts:
          - exp_labels: {job: shop, replica: "3", severity: warning}
            exp_annotations:
              summary: "Broker 3 of shop blocks tombstone removal in 5 partitions"
              description: These logs keep expired tombstones and transaction markers until that broker has compacted past them. Start or upgrade the broker, check its log cleaner, or reassign its replicas.
              runbook: docs/runbook.md#kafkatombstoneremovalblocked
      - {alertname: KafkaTombstoneRemovalBlocked, eval_time: 72m, exp_alerts: []}

  - name: an operation stays stalled while its reason and the broker that runs it change
    interval: 1m
    input_series:
      - series: kavka_placement_stalled{job="shop", instance="a:8080", reason="broker-down"}
        values: 1x14 0x20
      - series: kavka_placement_stalled{job="shop", instance="b:8080", reason="no-destination"}
        values: 0x14 1x10 0x9
    alert_rule_test:
      - {alertname: KafkaPlacementOperationStalled, eval_time: 19m, exp_alerts: []}
      - alertname: KafkaPlacementOperationStalled
        eval_time: 21m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: A rebalance, decommission or other placement operation of shop is stalled
              description: The operation keeps trying, and no other operation can start. `kavka cluster rebalance --status` gives the reason and the remedy.
              runbook: docs/runbook.md#kafkaplacementoperationstalled
      - {alertname: KafkaPlacementOperationStalled, eval_time: 27m, exp_alerts: []}

  - name: a host runs two processes
    interval: 1m
    input_series:
      - series: kavka_process_restarts_total{job="kavka", instance="a:8080", process="1"}
        values: 0x10 1x30
      - series: kavka_process_restarts_total{job="kavka", instance="a:8080", process="1001"}
        values: 0x10 1x5 2x5 3x20
      - series: kavka_log_directory_total_bytes{job="kavka", instance="a:8080", process="1", directory="/data"}
        values: 1000x40
      - series: kavka_log_directory_usable_bytes{job="kavka", instance="a:8080", process="1", directory="/data"}
        values: 100x40
      - series: kavka_log_directory_total_bytes{job="kavka", instance="a:8080", process="1001", directory="/data/broker_1001"}
        values: 1000x40
      - series: kavka_log_directory_usable_bytes{job="kavka", instance="a:8080", process="1001", directory="/data/broker_1001"}
        values: 100x40
    alert_rule_test:
      - {alertname: KafkaProcessKeepsRestarting, eval_time: 20m, exp_alerts: []}
      - alertname: KafkaProcessKeepsRestarting
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", process: "1001", severity: warning}
            exp_annotations:
              summary: Broker 1001 on a:8080 keeps restarting
              description: The supervisor (kavka.processes) has restarted this process at least three times in 30 minutes. The node's log gives the cause.
              runbook: docs/runbook.md#kafkaprocesskeepsrestarting
      - alertname: KafkaDiskFillsUp
        eval_time: 30m
        exp_alerts:
          - exp_labels: {job: kavka, instance: "a:8080", directory: /data, severity: warning}
            exp_annotations:
              summary: Log directory /data of a:8080 has 10% free space
              description: The disk is 85% full, or was predicted within the last hour to be full in 45 minutes. A full disk accepts no records. Lower retention.ms of the largest topics, enlarge the disk, or reassign partitions.
              runbook: docs/runbook.md#kafkadiskfillsup

  - name: the verdicts decide where they exist
    interval: 1m
    input_series:
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="shop", instance="a:8080"}
        values: 1x30
      - series: kafka_controller_kafkacontroller_fencedbrokercount{job="shop", instance="a:8080"}
        values: 1x30
      - series: kavka_cluster_problems{job="shop", instance="a:8080", kind="brokers-down"}
        values: 0x30
      - series: kavka_cluster_problems{job="shop", instance="a:8080", kind="corrupt-logs"}
        values: 2x30
      - series: kavka_cluster_problems{job="shop", instance="a:8080", kind="controllers-replaced"}
        values: 1x30
      - series: kavka_cluster_problems{job="shop", instance="a:8080", kind="no-controller"}
        values: 0x30
      - series: kavka_cluster_problems{job="shop", instance="b:8080", kind="no-controller"}
        values: 1x30
      - series: kafka_consumergroup_lag_sum{job="shop", consumergroup="sink", topic="orders"}
        values: 2000+10x40
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="sink", cause="none"}
        values: 1x40
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="billing", cause="stuck-partition"}
        values: 1x30
    alert_rule_test:
      - {alertname: KafkaBrokerDown, eval_time: 25m, exp_alerts: []}
      - {alertname: KafkaGroupFallsBehind, eval_time: 25m, exp_alerts: []}
      - alertname: KafkaLogCorrupt
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "2 partitions of shop have a corrupt log on their leader"
              description: Consumers cannot read past the corruption until it is repaired. `kavka cluster health` says what the repair waits for.
              runbook: docs/runbook.md#kafkalogcorrupt
      - alertname: KafkaControllerMissing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "1 controllers of shop do not vote"
              description: The quorum tolerates fewer failures. `kavka cluster health` says whether to start a controller or to run `kavka quorum add`.
              runbook: docs/runbook.md#kafkacontrollermissing
      - alertname: KafkaBrokerUnreachable
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, instance: "b:8080", severity: warning}
            exp_annotations:
              summary: "b:8080 cannot reach another broker or the active controller"
              description: The cluster has an active controller, so a connection between nodes is probably broken. Run `kavka cluster health` against this broker.
              runbook: docs/runbook.md#kafkabrokerunreachable
      - alertname: KafkaGroupBlocked
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, consumergroup: billing, cause: stuck-partition, severity: warning}
            exp_annotations:
              summary: "Group billing of shop is blocked: stuck-partition"
              description: The group makes no progress on some partitions. `kavka group describe` gives the evidence and the remedy.
              runbook: docs/runbook.md#kafkagroupblocked

  - interval: 1m
    input_series:
      - series: kavka_remote_failing_partitions{job="shop", instance="a:8080", cause="denied"}
        values: 0x5 3x30
      - series: kavka_remote_failing_partitions{job="shop", instance="a:8080", cause="unavailable"}
        values: 0x22 1 1 1 0x10
      - series: kavka_cluster_problems{job="shop", instance="a:8080", kind="uploads-lagging"}
        values: 2x30
      - series: kavka_log_directory_time_to_full_seconds{job="shop", instance="a:8080", process="1", directory="/data"}
        values: 32768x30
      - series: kavka_log_directory_time_to_full_seconds{job="shop", instance="a:8080", process="1001", directory="/data/broker_1001"}
        values: 32768x30
      - series: kavka_log_directory_time_to_full_seconds{job="shop", instance="b:8080", directory="/data"}
        values: 32768x30
      - series: kavka_remote_missing_objects{job="shop", instance="a:8080"}
        values: 0x30
      - series: kavka_backup_missing_objects{job="shop", instance="a:8080"}
        values: 0x5 2x30
    alert_rule_test:
      - alertname: KafkaBucketObjectsMissing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: critical}
            exp_annotations:
              summary: "The bucket of shop lacks 2 objects"
              description: Tiered records or the newest restore point cannot be read completely. `kavka bucket check` lists the objects and what to do.
              runbook: docs/runbook.md#kafkabucketobjectsmissing
      - alertname: KafkaRemoteStorageFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, cause: denied, severity: warning}
            exp_annotations:
              summary: "Tiered storage of 3 replicas of shop fails: denied"
              description: Records that are not uploaded stay on the local disks. `kavka cluster health` shows the store's error and how long the disks will last.
              runbook: docs/runbook.md#kafkaremotestoragefailing
      - alertname: KafkaRemoteCopyLagging
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "Uploads of 2 partitions of shop lag"
              description: Closed segments wait for their upload, although no request fails. `kavka cluster health` shows the evidence.
              runbook: docs/runbook.md#kafkaremotecopylagging
      - alertname: KafkaRemoteCopyFillsDisk
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, instance: "a:8080", directory: /data, severity: critical}
            exp_annotations:
              summary: "Log directory /data of a:8080 is full in 4h 33m 4s"
              description: Uploads fail or lag, and records cannot leave the disk before they are uploaded. Repair the uploads, enlarge the disk, or slow down the producers.
              runbook: docs/runbook.md#kafkaremotecopyfillsdisk

  - interval: 1m
    input_series:
      - series: kavka_backup_age_seconds{job="shop", instance="a:8080"}
        values: 0+60x30
      - series: kavka_backup_interval_seconds{job="shop", instance="a:8080"}
        values: 300x30
      - series: kavka_backup_age_seconds{job="hourly", instance="a:8080"}
        values: 3000+60x30
      - series: kavka_backup_interval_seconds{job="hourly", instance="a:8080"}
        values: 3600x30
      - series: kavka_backup_failing_tasks{job="shop", instance="a:8080", task="backup"}
        values: 0x22 1 1 1 0x10
      - series: kavka_backup_failing_tasks{job="shop", instance="a:8080", task="expiry"}
        values: 1x30
      - series: kavka_backup_failing_tasks{job="shop", instance="a:8080", task="restore"}
        values: 2x30
      - series: kavka_backup_partial_partitions{job="shop", instance="a:8080"}
        values: 0x5 3x30
      - series: kavka_backup_partial_partitions{job="restarted", instance="a:8080"}
        values: 0x18 3x10
    alert_rule_test:
      - alertname: KafkaBackupPartial
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "The newest restore point of shop is partial for 3 partitions"
              description: A restore would return these partitions to an older state than the others. `kavka backup status` names them.
              runbook: docs/runbook.md#kafkabackuppartial
      - alertname: KafkaBackupStale
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "The backup of shop has had no new restore point for 25m 0s"
              description: A disaster would lose all records since the newest restore point. `kavka backup status` shows the cause.
              runbook: docs/runbook.md#kafkabackupstale
      - alertname: KafkaBackupFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, task: expiry, severity: warning}
            exp_annotations:
              summary: "The expiry task of shop fails"
              description: The brokers cannot create or check restore points, or cannot delete expired ones. `kavka backup status` shows the error.
              runbook: docs/runbook.md#kafkabackupfailing
      - alertname: KafkaRestoreFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "A restore into shop fails"
              description: Clients cannot use a restored topic until all of its partitions are loaded. `kavka backup status` shows the error.
              runbook: docs/runbook.md#kafkarestorefailing

  - interval: 1m
    input_series:
      - series: kavka_link_lag_seconds{job="shop", instance="a:8080", link="old"}
        values: 0+60x30
      - series: kavka_link_lag_seconds{job="shop", instance="b:8080", link="old"}
        values: 0x30
      - series: kavka_link_lag_seconds{job="shop", instance="a:8080", link="paused"}
        values: 0+60x30
      - series: kavka_link_lag_seconds{job="shop", instance="a:8080", link="brief"}
        values: 0x20 70 130 190 250 310 0x5
      - series: kavka_link_paused{job="shop", instance="a:8080", link="old"}
        values: 0x30
      - series: kavka_link_paused{job="shop", instance="a:8080", link="paused"}
        values: 1x30
      - series: kavka_link_stopped_partitions{job="shop", instance="a:8080", link="old"}
        values: 2x30
      - series: kavka_link_stopped_partitions{job="shop", instance="b:8080", link="old"}
        values: 2x30
      - series: kavka_link_stopped_partitions{job="shop", instance="a:8080", link="brief"}
        values: 0x30
      - series: kavka_link_problems{job="shop", instance="a:8080", link="old"}
        values: 1x20 0x10
      - series: kavka_link_problems{job="shop", instance="b:8080", link="old"}
        values: 0x20 1x10
      - series: kavka_link_problems{job="shop", instance="a:8080", link="brief"}
        values: 0x22 1 1 1 0x10
    alert_rule_test:
      - alertname: KafkaLinkLagging
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, link: old, severity: warning}
            exp_annotations:
              summary: "Cluster link old of shop is 25m 0s behind its source"
              description: A failover would lose the records that the source received in this time. `kavka link status` shows the lag of each topic.
              runbook: docs/runbook.md#kafkalinklagging
      - alertname: KafkaLinkPartitionsStopped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, link: old, severity: warning}
            exp_annotations:
              summary: "Cluster link old of shop has stopped copying 2 partitions"
              description: These partitions wait for your decision. `kavka link status` shows the cause and the choices.
              runbook: docs/runbook.md#kafkalinkpartitionsstopped
      - alertname: KafkaLinkFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, link: old, severity: warning}
            exp_annotations:
              summary: "Cluster link old of shop fails"
              description: The brokers cannot copy some records, topics, committed offsets, ACLs or quotas, or the source has received records since a promotion. `kavka link status` shows the errors.
              runbook: docs/runbook.md#kafkalinkfailing

  - name: three recent crashes count, but clean restarts and an old crash do not
    interval: 1m
    input_series:
      - series: kavka_unclean_start_time_seconds{job="shop", instance="a"}
        values: _x40 2400 2460 2520x40
      - series: kavka_unclean_start_time_seconds{job="shop", instance="b"}
        values: 1x40 2460 2520x40
      - series: process_start_time_seconds{job="shop", instance="c"}
        values: 1x35 2160+60x6 2520x40
      - series: kafka_server_kafkaserver_brokerstate{job="shop", instance="c"}
        values: 3x80
      - series: kavka_build_info{job="shop", instance="c"}
        values: 1x80
      - series: process_start_time_seconds{job="shop", instance="d"}
        values: 1x35 2160+60x4 2400x40
      - series: kavka_build_info{job="shop", instance="d"}
        values: 1x80
    alert_rule_test:
      - alertname: KafkaNodeKeepsCrashing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {job: shop, instance: a, severity: warning}
            exp_annotations:
              summary: "a keeps crashing: 3 restarts in 30 minutes"
              description: Each crash causes a failover. Read the node's log before each start, and check the kernel log for out-of-memory kills.
              runbook: docs/runbook.md#kafkanodekeepscrashing
          - exp_labels: {job: shop, instance: d, severity: warning}
            exp_annotations:
              summary: "d keeps crashing: 5 restarts in 30 minutes"
              description: Each crash causes a failover. Read the node's log before each start, and check the kernel log for out-of-memory kills.
              runbook: docs/runbook.md#kafkanodekeepscrashing
      - {alertname: KafkaNodeKeepsCrashing, eval_time: 75m, exp_alerts: []}

  - name: slow writes name the slow followers instead of their leader, and end with the writes
    interval: 1m
    input_series:
      - series: kafka_network_requestmetrics_totaltimems_sum{job="shop", instance="a", request="Produce"}
        values: 0+30000x15 450000x10
      - series: kafka_network_requestmetrics_totaltimems_count{job="shop", instance="a", request="Produce"}
        values: 0+60x15 900x10
      - series: kafka_log_logflushstats_logflushrateandtimems_sum{job="shop", instance="a"}
        values: 0+120x25
      - series: kafka_log_logflushstats_logflushrateandtimems_count{job="shop", instance="a"}
        values: 0+60x25
      - series: kafka_log_logflushstats_logflushrateandtimems_sum{job="shop", instance="b"}
        values: 0+24000x25
      - series: kafka_log_logflushstats_logflushrateandtimems_count{job="shop", instance="b"}
        values: 0+60x25
      - series: nodejs_eventloop_lag_p90_seconds{job="shop", instance="c"}
        values: 0.2x25
    alert_rule_test:
      - alertname: KafkaWritesSlow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "Writes to shop take 500ms; disk syncs of b take 400ms; the event loop of c is 200ms late"
              description: This is the mean produce latency of the slowest leader. If no node is named, check the network between the brokers and the load.
              runbook: docs/runbook.md#kafkawritesslow
      - {alertname: KafkaWritesSlow, eval_time: 20m, exp_alerts: []}

  - name: old lag alerts unless the group catches up or belongs to a redrive
    interval: 1m
    input_series:
      - series: kavka_consumergroup_lag_seconds{job="shop", consumergroup="dead"}
        values: 0+60x30
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="dead", cause="no-members"}
        values: 1x30
      - series: kavka_consumergroup_lag_seconds{job="shop", consumergroup="replay"}
        values: 0+60x30
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="replay", cause="none"}
        values: 1x30
      - series: kavka_consumergroup_lag_seconds{job="shop", consumergroup="redrive.jobs"}
        values: 0+60x30
      - series: kavka_consumergroup_lag_cause{job="shop", consumergroup="redrive.jobs", cause="awaiting-redrive"}
        values: 1x30
    alert_rule_test:
      - {alertname: KafkaGroupLagTooOld, eval_time: 15m, exp_alerts: []}
      - alertname: KafkaGroupLagTooOld
        eval_time: 25m
        exp_alerts:
          - exp_labels: {job: shop, consumergroup: dead, severity: warning}
            exp_annotations:
              summary: "Group dead of shop is 25m 0s behind: no-members"
              description: The group is not catching up. `kavka group describe` gives the evidence and the remedy.
              runbook: docs/runbook.md#kafkagrouplagtooold

  - name: alerts name the faulty node instead of the nodes that report it
    interval: 1m
    input_series:
      - series: kavka_broker_degraded{job="shop", instance="a", broker="2", cause="disk-slow", demoted="true"}
        values: 400x8 stale
      - series: kavka_broker_degraded{job="shop", instance="c", broker="2", cause="disk-slow", demoted="true"}
        values: _x9 400x5
      - series: kafka_controller_kafkacontroller_activecontrollercount{job="shop", instance="a"}
        values: 1x15
      - series: kavka_cluster_problems{job="shop", instance="a", kind="brokers-unreachable"}
        values: 1x15
      - series: kavka_cluster_problem_node{job="shop", instance="a", kind="brokers-unreachable", node="4"}
        values: 1x15
      - series: kavka_cluster_problems{job="shop", instance="c", kind="brokers-unreachable"}
        values: 1x15
      - series: kavka_cluster_problem_node{job="shop", instance="c", kind="brokers-unreachable", node="4"}
        values: 1x15
      - series: kavka_cluster_problems{job="shop", instance="a", kind="brokers-down"}
        values: 2x15
      - series: kavka_cluster_problem_node{job="shop", instance="a", kind="brokers-down", node="5"}
        values: 1x15
      - series: kavka_cluster_problem_node{job="shop", instance="a", kind="brokers-down", node="6"}
        values: 1x15
      - series: kavka_log_scrub_age_seconds{job="shop", instance="a", directory="/data"}
        values: 700000x15
      - series: kavka_log_scrub_age_seconds{job="shop", instance="b", directory="/data"}
        values: 1296000x15
    alert_rule_test:
      - {alertname: KafkaBrokerDegraded, eval_time: 2m, exp_alerts: []}
      - alertname: KafkaBrokerDegraded
        eval_time: 11m
        exp_alerts:
          - exp_labels: {job: shop, broker: "2", cause: disk-slow, severity: warning}
            exp_annotations:
              summary: "Broker 2 of shop is degraded: disk-slow"
              description: The controller demotes the broker if the others are healthier. `kavka cluster health` gives the measured value and the fix.
              runbook: docs/runbook.md#kafkabrokerdegraded
      - alertname: KafkaBrokerUnreachable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: shop, node: "4", severity: warning}
            exp_annotations:
              summary: "Broker 4 does not respond to 2 of the other brokers"
              description: The cluster has an active controller, so a connection between nodes is probably broken. Run `kavka cluster health` against this broker.
              runbook: docs/runbook.md#kafkabrokerunreachable
      - alertname: KafkaBrokerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "2 of the brokers of shop are down: node 5, node 6"
              description: The controller has fenced these brokers, because they have stopped or cannot reach it. `kavka cluster health` names them.
              runbook: docs/runbook.md#kafkabrokerdown
      - alertname: KafkaScrubOverdue
        eval_time: 10m
        exp_alerts:
          - exp_labels: {job: shop, instance: b, directory: /data, severity: warning}
            exp_annotations:
              summary: "Log directory /data of b has had no full scrub for 15d 0h 0m 0s"
              description: Corruption of old records can stay unnoticed. Run `kavka broker scrub --status`, and raise kavka.scrub.bytes.per.second.
              runbook: docs/runbook.md#kafkascruboverdue

  - name: overload and safeguards that stop work raise alerts
    interval: 1m
    input_series:
      - series: kavka_cluster_problem_node{job="shop", instance="a", kind="expiry-paused", node="2"}
        values: 2x20
      - series: kavka_cluster_problems{job="shop", instance="a", kind="brokers-overloaded"}
        values: 2x20
      - series: kavka_cluster_problems{job="shop", instance="a", kind="reassignment-paused"}
        values: 2x20
      - series: kafka_log_logcleanermanager_uncleanable_partitions_count{job="shop", instance="a"}
        values: 2x20
    alert_rule_test:
      - alertname: KafkaRetentionPaused
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shop, node: "2", severity: warning}
            exp_annotations:
              summary: "Time-based retention is paused on node 2 of shop"
              description: No majority confirms the node's clock, so disks can fill up. `kavka cluster health` gives the difference. Synchronize the clocks.
              runbook: docs/runbook.md#kafkaretentionpaused
      - alertname: KafkaBrokerAtCapacity
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "2 of the brokers of shop are overloaded"
              description: Their work saturates a CPU or a disk. `kavka cluster health` names the busiest partitions and clients.
              runbook: docs/runbook.md#kafkabrokeratcapacity
      - alertname: KafkaReassignmentPaused
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shop, severity: warning}
            exp_annotations:
              summary: "2 of the new replicas of shop wait for disk space"
              description: A log directory is nearly full. `kavka cluster health` names the broker. Free some space, or cancel the reassignment.
              runbook: docs/runbook.md#kafkareassignmentpaused
      - alertname: KafkaLogUncleanable
        eval_time: 16m
        exp_alerts:
          - exp_labels: {job: shop, instance: a, severity: warning}
            exp_annotations:
              summary: "The log cleaner of a skips 2 of its logs"
              description: These logs are not compacted and keep growing. `kavka cluster health` names each partition and the cause.
              runbook: docs/runbook.md#kafkaloguncleanable
