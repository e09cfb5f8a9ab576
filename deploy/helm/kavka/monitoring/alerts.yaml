# Prometheus rules. The labels `namespace` (on Kubernetes) and `job` identify a cluster, so every aggregation and
# match must keep both. The annotation `runbook` is a path in the Kavka checkout or npm package.
# `npm run compat -- monitoring` and `npm run scenario -- alerts` test the rules against a real cluster.
#
# A summary looks up causes and nodes with `query`, because a label that changes would restart the `for` period.
#
# kavka_cluster_problems and kavka_consumergroup_lag_cause hold the verdicts of `kavka cluster health` and `kavka group
# describe`. The Kafka metric after `or` applies while no broker exports that verdict: the brokers run an earlier
# release, or they have lost the controller.
groups:
  - name: kavka
    rules:
      # A stopped cluster exports nothing, so this rule recognizes its job in three other ways: it had brokers within
      # the last day, it has the default name, or it is already alerting and still has targets.
      - alert: KafkaClusterDown
        expr: (group by (namespace, job) (last_over_time(kafka_server_kafkaserver_brokerstate[1d])) or group by (namespace, job) (up{job="kavka"}) or (group by (namespace, job) (ALERTS{alertname="KafkaClusterDown"}) and on (namespace, job) up)) unless on (namespace, job) kafka_server_kafkaserver_brokerstate
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot scrape any broker of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }}"
          description: The whole cluster is down, or its metrics ports (kavka.http.port) are unreachable. The other alerts cannot fire without metrics.
          runbook: docs/runbook.md#kafkaclusterdown

      - alert: KafkaBrokerDown
        expr: (max by (namespace, job) (kavka_cluster_problems{kind="brokers-down"}) or max by (namespace, job) (kafka_controller_kafkacontroller_fencedbrokercount)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} of the brokers of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are down
            {{- with printf "group by (node) (kavka_cluster_problem_node{namespace=%q, job=%q, kind=~'brokers-down'})" $labels.namespace $labels.job | query }}:{{ range $i, $one := sortByLabel "node" . }}{{ if $i }},{{ end }} node {{ $one.Labels.node }}{{ end }}{{ end }}
          description: The controller has fenced these brokers, because they have stopped or cannot reach it. `kavka cluster health` names them.
          runbook: docs/runbook.md#kafkabrokerdown

      - alert: KafkaNodeNotScraped
        expr: up == 0 and on (namespace, job) (group by (namespace, job) (kafka_server_kafkaserver_brokerstate))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: The process is down, or its metrics port (kavka.http.port) is unreachable.
          runbook: docs/runbook.md#kafkanodenotscraped

      # The supervisor restarts a crashed process too quickly for KafkaBrokerDown to fire.
      - alert: KafkaProcessKeepsRestarting
        expr: increase(kavka_process_restarts_total[30m]) > 2.5
        labels:
          severity: warning
        annotations:
          summary: "Broker {{ $labels.process }} on {{ $labels.instance }} keeps restarting"
          description: The supervisor (kavka.processes) has restarted this process at least three times in 30 minutes. The node's log gives the cause.
          runbook: docs/runbook.md#kafkaprocesskeepsrestarting

      # Each value of the gauge is one crash. The oldest value counts only if that start was within the window.
      # A node without the broker role does not record a clean shutdown, so all its starts count, with a higher limit.
      - alert: KafkaNodeKeepsCrashing
        expr: (changes(kavka_unclean_start_time_seconds[30m]) + (min_over_time(kavka_unclean_start_time_seconds[30m]) > bool time() - 1800) >= 3 unless on (namespace, job, instance, process) increase(kavka_process_restarts_total[30m]) > 2.5) or (changes(process_start_time_seconds[30m]) >= 5 and on (namespace, job, instance) last_over_time(kavka_build_info[30m]) unless on (namespace, job, instance) last_over_time(kafka_server_kafkaserver_brokerstate[30m]))
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps crashing: {{ $value }} restarts in 30 minutes"
          description: Each crash causes a failover. Read the node's log before each start, and check the kernel log for out-of-memory kills.
          runbook: docs/runbook.md#kafkanodekeepscrashing

      # One slow follower delays the writes of every leader, so the latency does not show which node is at fault. The
      # summary names the nodes whose own disk or event loop is slow. Unlike a quantile, the mean ends with the writes.
      - alert: KafkaWritesSlow
        expr: max by (namespace, job) (rate(kafka_network_requestmetrics_totaltimems_sum{request="Produce"}[2m]) / rate(kafka_network_requestmetrics_totaltimems_count{request="Produce"}[2m]) / 1000 > 0.25)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Writes to {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} take {{ $value | humanizeDuration }}
            {{- $cluster := printf "{namespace=%q, job=%q}" $labels.namespace $labels.job }}
            {{- range printf "max by (instance) (rate(kafka_log_logflushstats_logflushrateandtimems_sum%s[2m]) / rate(kafka_log_logflushstats_logflushrateandtimems_count%s[2m]) / 1000 > 0.1)" $cluster $cluster | query | sortByLabel "instance" }};
            disk syncs of {{ .Labels.instance }} take {{ .Value | humanizeDuration }}{{ end }}
            {{- range printf "max by (instance) (avg_over_time(nodejs_eventloop_lag_p90_seconds%s[2m]) > 0.1)" $cluster | query | sortByLabel "instance" }};
            the event loop of {{ .Labels.instance }} is {{ .Value | humanizeDuration }} late{{ end }}
          description: This is the mean produce latency of the slowest leader. If no node is named, check the network between the brokers and the load.
          runbook: docs/runbook.md#kafkawritesslow

      # The window bridges a controller failover, and the short returns of a broker that relapses.
      - alert: KafkaBrokerDegraded
        expr: max by (namespace, job, broker, cause) (last_over_time(kavka_broker_degraded[1m]))
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Broker {{ $labels.broker }} of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} is degraded: {{ $labels.cause }}"
          description: The controller demotes the broker if the others are healthier. `kavka cluster health` gives the measured value and the fix.
          runbook: docs/runbook.md#kafkabrokerdegraded

      # The second operand counts 0 when all controllers are down and the metric is absent.
      - alert: KafkaNoActiveController
        expr: (sum by (namespace, job) (kafka_controller_kafkacontroller_activecontrollercount) or 0 * group by (namespace, job) (last_over_time(kafka_controller_kafkacontroller_activecontrollercount[1d]))) != 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} has {{ $value }} active controllers"
          description: Leader elections and topic creation need one active controller. A majority of controller.quorum.voters must run and reach each other.
          runbook: docs/runbook.md#kafkanoactivecontroller

      - alert: KafkaPartitionsWithoutLeader
        expr: (max by (namespace, job) (kavka_cluster_problems{kind="offline-partitions"}) or max by (namespace, job) (kafka_controller_kafkacontroller_offlinepartitionscount)) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are offline"
          description: These partitions have no leader and cannot be read or written. `kavka cluster health` names them and the cause.
          runbook: docs/runbook.md#kafkapartitionswithoutleader

      - alert: KafkaWritesRefused
        expr: (max by (namespace, job) (kavka_cluster_problems{kind="under-min-isr"}) or sum by (namespace, job) (kafka_server_replicamanager_underminisrpartitioncount)) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are under min ISR and reject writes with acks=all"
          description: Fewer replicas are in sync than min.insync.replicas. `kavka cluster health` names the partitions and the cause.
          runbook: docs/runbook.md#kafkawritesrefused

      - alert: KafkaReplicaMissing
        expr: (max by (namespace, job) (kavka_cluster_problems{kind="under-replicated"}) or sum by (namespace, job) (kafka_server_replicamanager_underreplicatedpartitions)) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are under-replicated"
          description: Replicas are missing from the ISR. `kavka cluster health` names the partitions and the cause.
          runbook: docs/runbook.md#kafkareplicamissing

      - alert: KafkaLogDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels:
          severity: critical
        annotations:
          summary: "A log directory of {{ $labels.instance }} is offline"
          description: Its replicas are offline. The node's log names the directory and the error. Repair or replace the disk, then restart the node.
          runbook: docs/runbook.md#kafkalogdirectoryfailed

      # The processes of a host (kavka.processes) share its disks, so each disk raises one alert.
      - alert: KafkaLogDirectoryFull
        expr: max without (process) (label_replace(kavka_log_directory_full, "directory", "$1", "directory", "(.*)/broker_[0-9]+")) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} is full"
          description: Its disk has run out of bytes or inodes, so it accepts no records. Remove other programs' files from the disk, delete a topic or its records, lower its retention, or enlarge the disk.
          runbook: docs/runbook.md#kafkalogdirectoryfull

      - record: kavka:log_directory_free:ratio
        expr: min without (process) (label_replace(kavka_log_directory_usable_bytes / kavka_log_directory_total_bytes, "directory", "$1", "directory", "(.*)/broker_[0-9]+"))

      # Retention frees space in steps. The lowest value of a quarter of an hour falls only if the data grows.
      - record: kavka:log_directory_free:min15m
        expr: min_over_time(kavka:log_directory_free:ratio[15m])

      # Exists while the disk would be full within 45 minutes: at the rate of each of the last two periods of two
      # minutes, which a single burst does not reach, or at the rate of the last quarter of an hour.
      - record: kavka:log_directory_filling:ratio
        expr: (kavka:log_directory_free:ratio < 45 / 2 * (kavka:log_directory_free:ratio offset 2m - kavka:log_directory_free:ratio) < 45 / 2 * (kavka:log_directory_free:min15m offset 4m - kavka:log_directory_free:ratio offset 2m)) or kavka:log_directory_free:min15m < 45 / 15 * (kavka:log_directory_free:min15m offset 15m - kavka:log_directory_free:min15m)

      # A prediction holds for an hour, so that the alert does not resolve each time retention deletes segments.
      - alert: KafkaDiskFillsUp
        expr: kavka:log_directory_free:ratio and (max_over_time(kavka:log_directory_free:ratio[10m]) < 0.15 or last_over_time(kavka:log_directory_filling:ratio[1h]))
        labels:
          severity: warning
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} free space"
          description: The disk is 85% full, or was predicted within the last hour to be full in 45 minutes. A full disk accepts no records. Lower retention.ms of the largest topics, enlarge the disk, or reassign partitions.
          runbook: docs/runbook.md#kafkadiskfillsup

      - alert: KafkaCertificateExpires
        expr: min without (process) (kavka_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The TLS certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: After it expires, clients and other nodes cannot connect. Replace the key store, which the node reloads without a restart. `kavka secure` renews the certificates that it issued.
          runbook: docs/runbook.md#kafkacertificateexpires

      - alert: KafkaUncleanElection
        expr: sum by (namespace, job) (increase(kavka_risky_leader_elections_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} elected a leader that may lack acknowledged records"
          description: An unclean leader election can lose data. Possible causes are unclean.leader.election.enable=true, `kafka-leader-election --election-type UNCLEAN`, or an unclean shutdown of the last replica with flush.messages above 1.
          runbook: docs/runbook.md#kafkauncleanelection

      # The series exists only after a loss, so increase() would miss the first one.
      - alert: KafkaRecordsLost
        expr: kavka_log_lost_offsets unless kavka_log_lost_offsets == kavka_log_lost_offsets offset 1h
        labels:
          severity: critical
        annotations:
          summary: "Partition {{ $labels.topic }}-{{ $labels.partition }} has lost {{ $value }} offsets"
          description: The records were corrupt or missing on every replica. The log event records-lost names the offsets.
          runbook: docs/runbook.md#kafkarecordslost

      - alert: KafkaRecordsSetAside
        expr: kavka_log_set_aside_bytes > 0
        labels:
          severity: warning
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} holds set-aside records"
          description: A replica removed committed or corrupt records from its log and kept them in a directory that ends in -aside. The partition may lack them. Check the records, then remove the directory.
          runbook: docs/runbook.md#kafkarecordssetaside

      - alert: KafkaStrayLogs
        expr: kavka_log_stray_logs > 0 or kavka_metadata_corrupt_logs > 0
        labels:
          severity: warning
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} holds stray logs"
          description: The node keeps records that no partition serves, or a corrupt metadata log. They may be the only copy. Recover what you need, then remove the files. kavka cluster health names them.
          runbook: docs/runbook.md#kafkastraylogs

      - alert: KafkaGroupFallsBehind
        expr: sum by (namespace, job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 1000 and sum by (namespace, job, consumergroup, topic) (deriv(kafka_consumergroup_lag_sum[15m])) > 0 unless on (namespace, job, consumergroup) (kavka_consumergroup_lag_cause{cause="none"} unless on (namespace, job, consumergroup) last_over_time(kavka_consumergroup_lag_cause{cause!="none"}[15m]))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The consumer lag of group {{ $labels.consumergroup }} on topic {{ $labels.topic }} is {{ $value }} records and growing"
          description: Retention can delete records before the group reads them. `kavka group describe` gives the cause if it is known.
          runbook: docs/runbook.md#kafkagroupfallsbehind

      # A group that catches up has the cause "none". With the other two causes, no consumer is expected to read.
      - alert: KafkaGroupLagTooOld
        expr: max by (namespace, job, consumergroup) (kavka_consumergroup_lag_seconds) > 900 unless on (namespace, job, consumergroup) kavka_consumergroup_lag_cause{cause=~"none|awaiting-redrive|not-subscribed"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Group {{ $labels.consumergroup }} of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} is {{ $value | humanizeDuration }} behind
            {{- with printf "kavka_consumergroup_lag_cause{namespace=%q, job=%q, consumergroup=%q}" $labels.namespace $labels.job $labels.consumergroup | query }}: {{ . | first | label "cause" }}{{ end }}
          description: The group is not catching up. `kavka group describe` gives the evidence and the remedy.
          runbook: docs/runbook.md#kafkagrouplagtooold

      - alert: KafkaNodeOverloaded
        expr: nodejs_eventloop_lag_p99_seconds > 0.5 and on (namespace, job, instance) kafka_server_kafkaserver_brokerstate
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is overloaded: its p99 event loop lag is {{ $value | humanizeDuration }}"
          description: The node is short of CPU, or its host is swapping. Reassign partitions to other brokers, or add nodes.
          runbook: docs/runbook.md#kafkanodeoverloaded

      - alert: KafkaRetentionPaused
        expr: max by (namespace, job, node) (kavka_cluster_problem_node{kind="expiry-paused"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Time-based retention is paused on node {{ $labels.node }} of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }}"
          description: No majority confirms the node's clock, so disks can fill up. `kavka cluster health` gives the difference. Synchronize the clocks.
          runbook: docs/runbook.md#kafkaretentionpaused

      - alert: KafkaBrokerAtCapacity
        expr: max by (namespace, job) (kavka_cluster_problems{kind="brokers-overloaded"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} of the brokers of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} are overloaded"
          description: Their work saturates a CPU or a disk. `kavka cluster health` names the busiest partitions and clients.
          runbook: docs/runbook.md#kafkabrokeratcapacity

      - alert: KafkaReassignmentPaused
        expr: max by (namespace, job) (kavka_cluster_problems{kind="reassignment-paused"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} of the new replicas of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} wait for disk space"
          description: A log directory is nearly full. `kavka cluster health` names the broker. Free some space, or cancel the reassignment.
          runbook: docs/runbook.md#kafkareassignmentpaused

      - alert: KafkaLogUncleanable
        expr: sum by (namespace, job, instance) (kafka_log_logcleanermanager_uncleanable_partitions_count) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The log cleaner of {{ $labels.instance }} skips {{ $value }} of its logs"
          description: These logs are not compacted and keep growing. `kavka cluster health` names each partition and the cause.
          runbook: docs/runbook.md#kafkaloguncleanable

      - alert: KafkaDeadLetterQueueBlocked
        expr: kavka_share_dlq_blocked_partitions > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} share partitions on {{ $labels.instance }} cannot write to their dead-letter queue (DLQ)"
          description: The affected share partitions eventually stop delivering. `kavka cluster health` names each group and the cause. Check that the DLQ topic exists, is enabled and accepts writes.
          runbook: docs/runbook.md#kafkadeadletterqueueblocked

      - alert: KafkaTombstoneRemovalBlocked
        expr: sum by (namespace, job, replica) (kavka_tombstone_removal_blocked_partitions) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: "Broker {{ $labels.replica }} of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} blocks tombstone removal in {{ $value }} partitions"
          description: These logs keep expired tombstones and transaction markers until that broker has compacted past them. Start or upgrade the broker, check its log cleaner, or reassign its replicas.
          runbook: docs/runbook.md#kafkatombstoneremovalblocked

      - alert: KafkaPlacementOperationStalled
        expr: max by (namespace, job) (kavka_placement_stalled) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "A rebalance, decommission or other placement operation of {{ with $labels.namespace }}{{ . }}/{{ end }}{{ $labels.job }} is stalled"
          description: The operation keeps trying, and no other operation can start. `kavka cluster rebalance --status` gives the reason and the remedy.
          runbook: docs/runbook.md#kafkaplacementoperationstalled

      - alert: KafkaLogCorrupt
        expr: max by (namespace, job) (kavka_cluster_problems{kind="corrupt-logs"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have a corrupt log on their leader"
          description: Consumers cannot read past the corruption until it is repaired. `kavka cluster health` says what the repair waits for.
          runbook: docs/runbook.md#kafkalogcorrupt

      # The limit is twice the default of kavka.scrub.interval.ms.
      - alert: KafkaScrubOverdue
        expr: kavka_log_scrub_age_seconds > 14 * 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} has had no full scrub for {{ $value | humanizeDuration }}"
          description: Corruption of old records can stay unnoticed. Run `kavka broker scrub --status`, and raise kavka.scrub.bytes.per.second.
          runbook: docs/runbook.md#kafkascruboverdue

      - alert: KafkaControllerMissing
        expr: max by (namespace, job) (sum without (kind) (kavka_cluster_problems{kind=~"controllers-down|controllers-replaced"})) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} controllers of {{ $labels.job }} do not vote
            {{- with printf "group by (node) (kavka_cluster_problem_node{namespace=%q, job=%q, kind=~'controllers-down|controllers-replaced'})" $labels.namespace $labels.job | query }}:{{ range $i, $one := sortByLabel "node" . }}{{ if $i }},{{ end }} node {{ $one.Labels.node }}{{ end }}{{ end }}
          description: The quorum tolerates fewer failures. `kavka cluster health` says whether to start a controller or to run `kavka quorum add`.
          runbook: docs/runbook.md#kafkacontrollermissing

      # The alert names the reporting broker only if that broker blames no other, as when it is cut off itself.
      - alert: KafkaBrokerUnreachable
        expr: (count by (namespace, job, node) (kavka_cluster_problem_node{kind="brokers-unreachable"}) or (sum without (kind) (kavka_cluster_problems{kind=~"brokers-unreachable|no-controller"}) > 0 unless on (namespace, job, instance, process) kavka_cluster_problem_node{kind="brokers-unreachable"})) and on (namespace, job) sum by (namespace, job) (kafka_controller_kafkacontroller_activecontrollercount) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ with $labels.node }}Broker {{ . }} does not respond to {{ $value }} of the other brokers{{ else }}{{ $labels.instance }} cannot reach another broker or the active controller{{ end }}"
          description: The cluster has an active controller, so a connection between nodes is probably broken. Run `kavka cluster health` against this broker.
          runbook: docs/runbook.md#kafkabrokerunreachable

      - alert: KafkaGroupBlocked
        expr: max by (namespace, job, consumergroup, cause) (kavka_consumergroup_lag_cause{cause=~"stuck-partition|open-transaction|rebalance-loop"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.consumergroup }} of {{ $labels.job }} is blocked: {{ $labels.cause }}"
          description: The group makes no progress on some partitions. `kavka group describe` gives the evidence and the remedy.
          runbook: docs/runbook.md#kafkagroupblocked

      - alert: KafkaShareRecordsFailing
        expr: max by (namespace, job, consumergroup) (kavka_consumergroup_lag_cause{cause="failing-records"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Share group {{ $labels.consumergroup }} of {{ $labels.job }} keeps failing to process records"
          description: The broker redelivers them until a member accepts or rejects them. `kavka group describe` names the partitions and offsets.
          runbook: docs/runbook.md#kafkasharerecordsfailing

      - alert: KafkaRemoteStorageFailing
        expr: sum by (namespace, job, cause) (kavka_remote_failing_partitions) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Tiered storage of {{ $value }} replicas of {{ $labels.job }} fails: {{ $labels.cause }}"
          description: Records that are not uploaded stay on the local disks. `kavka cluster health` shows the store's error and how long the disks will last.
          runbook: docs/runbook.md#kafkaremotestoragefailing

      - alert: KafkaBucketObjectsMissing
        expr: sum by (namespace, job) (kavka_remote_missing_objects) > 0 or sum by (namespace, job) (kavka_backup_missing_objects) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The bucket of {{ $labels.job }} lacks {{ $value }} objects"
          description: Tiered records or the newest restore point cannot be read completely. `kavka bucket check` lists the objects and what to do.
          runbook: docs/runbook.md#kafkabucketobjectsmissing

      - alert: KafkaRemoteCopyLagging
        expr: max by (namespace, job) (kavka_cluster_problems{kind="uploads-lagging"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Uploads of {{ $value }} partitions of {{ $labels.job }} lag"
          description: Closed segments wait for their upload, although no request fails. `kavka cluster health` shows the evidence.
          runbook: docs/runbook.md#kafkaremotecopylagging

      - alert: KafkaRemoteCopyFillsDisk
        expr: 1 / sum without (process) (1 / label_replace(kavka_log_directory_time_to_full_seconds, "directory", "$1", "directory", "(.*)/broker_[0-9]+")) < 6 * 3600
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Log directory {{ $labels.directory }} of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}"
          description: Uploads fail or lag, and records cannot leave the disk before they are uploaded. Repair the uploads, enlarge the disk, or slow down the producers.
          runbook: docs/runbook.md#kafkaremotecopyfillsdisk

      - alert: KafkaBackupStale
        expr: min by (namespace, job) (kavka_backup_age_seconds) > 2 * max by (namespace, job) (kavka_backup_interval_seconds) + 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The backup of {{ $labels.job }} has had no new restore point for {{ $value | humanizeDuration }}"
          description: A disaster would lose all records since the newest restore point. `kavka backup status` shows the cause.
          runbook: docs/runbook.md#kafkabackupstale

      # The delay skips the partial points of a rolling restart.
      - alert: KafkaBackupPartial
        expr: min by (namespace, job) (kavka_backup_partial_partitions) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The newest restore point of {{ $labels.job }} is partial for {{ $value }} partitions"
          description: A restore would return these partitions to an older state than the others. `kavka backup status` names them.
          runbook: docs/runbook.md#kafkabackuppartial

      - alert: KafkaBackupFailing
        expr: sum by (namespace, job, task) (kavka_backup_failing_tasks{task!="restore"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.task }} task of {{ $labels.job }} fails"
          description: The brokers cannot create or check restore points, or cannot delete expired ones. `kavka backup status` shows the error.
          runbook: docs/runbook.md#kafkabackupfailing

      - alert: KafkaRestoreFailing
        expr: sum by (namespace, job) (kavka_backup_failing_tasks{task="restore"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A restore into {{ $labels.job }} fails"
          description: Clients cannot use a restored topic until all of its partitions are loaded. `kavka backup status` shows the error.
          runbook: docs/runbook.md#kafkarestorefailing

      - alert: KafkaLinkLagging
        expr: max by (namespace, job, link) (kavka_link_lag_seconds) > 60 unless max by (namespace, job, link) (kavka_link_paused) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Cluster link {{ $labels.link }} of {{ $labels.job }} is {{ $value | humanizeDuration }} behind its source"
          description: A failover would lose the records that the source received in this time. `kavka link status` shows the lag of each topic.
          runbook: docs/runbook.md#kafkalinklagging

      - alert: KafkaLinkPartitionsStopped
        expr: max by (namespace, job, link) (kavka_link_stopped_partitions) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Cluster link {{ $labels.link }} of {{ $labels.job }} has stopped copying {{ $value }} partitions"
          description: These partitions wait for your decision. `kavka link status` shows the cause and the choices.
          runbook: docs/runbook.md#kafkalinkpartitionsstopped

      - alert: KafkaLinkFailing
        expr: sum by (namespace, job, link) (kavka_link_problems) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Cluster link {{ $labels.link }} of {{ $labels.job }} fails"
          description: The brokers cannot copy some records, topics, committed offsets, ACLs or quotas, or the source has received records since a promotion. `kavka link status` shows the errors.
          runbook: docs/runbook.md#kafkalinkfailing

  # The metric names of Confluent's dashboards. Those select the job kafka-broker, so other jobs get no copies. Their
  # sums over instances need series without pod labels.
  - name: kavka-confluent-names
    rules:
      - record: kafka_server_brokertopicmetrics_bytesinpersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_brokertopicmetrics_bytesin_total{job="kafka-broker"})
      - record: kafka_server_brokertopicmetrics_bytesoutpersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_brokertopicmetrics_bytesout_total{job="kafka-broker"})
      - record: kafka_server_brokertopicmetrics_messagesinpersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_brokertopicmetrics_messagesin_total{job="kafka-broker"})
      - record: kafka_server_brokertopicmetrics_totalproducerequestspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_brokertopicmetrics_totalproducerequests_total{job="kafka-broker"})
      - record: kafka_server_brokertopicmetrics_totalfetchrequestspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_brokertopicmetrics_totalfetchrequests_total{job="kafka-broker"})
      - record: kafka_network_requestmetrics_requestspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_network_requestmetrics_requests_total{job="kafka-broker"})
      - record: kafka_network_requestmetrics_errorspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_network_requestmetrics_errors_total{job="kafka-broker"})
      - record: kafka_server_replicamanager_isrshrinkspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_replicamanager_isrshrinks_total{job="kafka-broker"})
      - record: kafka_server_replicamanager_isrexpandspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_replicamanager_isrexpands_total{job="kafka-broker"})
      - record: kafka_controller_controllerstats_uncleanleaderelectionspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_controller_controllerstats_uncleanleaderelections_total{job="kafka-broker"})
      - record: kafka_server_fetchsessioncache_incrementalfetchsessionevictionspersec
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total{job="kafka-broker"})
      - record: kafka_network_socketserver_networkprocessoravgidlepercent
        expr: sum without (kubernetes_pod_name, pod) (kafka_network_socketserver_networkprocessoravgidle_percent{job="kafka-broker"})
      - record: kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="kafka-broker"})
      - record: kafka_server_socketservermetrics_connection_count
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_socket_server_metrics_connection_count{job="kafka-broker"})
      - record: kafka_server_socketservermetrics_connections
        expr: sum without (kubernetes_pod_name, pod) (kafka_server_socket_server_metrics_connections_software{job="kafka-broker"})
      - record: kafka_server_socketservermetrics_connection_creation_rate
        expr: rate(kafka_server_socket_server_metrics_connection_creation_total{job="kafka-broker"}[5m])
      - record: kafka_server_socketservermetrics_connection_close_rate
        expr: rate(kafka_server_socket_server_metrics_connection_close_total{job="kafka-broker"}[5m])
      - record: kafka_controller_kafkacontroller_globaltopiccount
        expr: kafka_controller_kafkacontroller_globaltopiccount{job="kafka-broker"}
        labels: {job: kafka-controller}
      - record: kafka_controller_kafkacontroller_globalpartitioncount
        expr: kafka_controller_kafkacontroller_globalpartitioncount{job="kafka-broker"}
        labels: {job: kafka-controller}
