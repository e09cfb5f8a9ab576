// The cluster dashboard: health, throughput, latency and replication.
import { series, stat } from './panels.mjs'

const here = '{job="$job", namespace="$namespace", instance=~"$instance"}'
/** Selects the totals: byte and record counters also have one series per topic. */
const allTopics = '{job="$job", namespace="$namespace", instance=~"$instance", topic=""}'
const perSecond = (name, labels = here) => `sum by (instance, process) (rate(${name}${labels}[$__rate_interval]))`
const latency = (request) =>
  `kafka_network_requestmetrics_totaltimems{job="$job", namespace="$namespace", instance=~"$instance", request="${request}", quantile="0.99"}`
const REMOTE = 'kafka_server_brokertopicmetrics_remote'
const remoteByTopic = (name) =>
  `topk(20, sum by (topic) (${REMOTE}${name}{job="$job", namespace="$namespace", instance=~"$instance", topic!=""}))`

export const cluster = {
  file: 'cluster',
  title: 'Kavka: cluster',
  description: 'Cluster health, throughput, request latency and replication.',
  variables: ['job', 'namespace', 'instance'],
  rows: [
    [
      'Health',
      [
        stat(
          'Active brokers',
          'max(kafka_controller_kafkacontroller_activebrokercount{job="$job", namespace="$namespace"})',
        ),
        stat(
          'Fenced brokers',
          'max(kafka_controller_kafkacontroller_fencedbrokercount{job="$job", namespace="$namespace"})',
          { badFrom: 1 },
        ),
        stat(
          'Active controllers',
          'sum(kafka_controller_kafkacontroller_activecontrollercount{job="$job", namespace="$namespace"})',
          { goodIs: 1 },
        ),
        stat(
          'Offline partitions',
          'max(kafka_controller_kafkacontroller_offlinepartitionscount{job="$job", namespace="$namespace"})',
          { badFrom: 1 },
        ),
        stat(
          'Under min ISR partitions',
          'sum(kafka_server_replicamanager_underminisrpartitioncount{job="$job", namespace="$namespace"})',
          { badFrom: 1 },
        ),
        stat(
          'Under-replicated partitions',
          'sum(kafka_server_replicamanager_underreplicatedpartitions{job="$job", namespace="$namespace"})',
          { badFrom: 1 },
        ),
      ],
    ],
    [
      'Traffic',
      [
        series('Bytes in', 'Bps', [[perSecond('kafka_server_brokertopicmetrics_bytesin_total', allTopics)]]),
        series('Bytes out', 'Bps', [[perSecond('kafka_server_brokertopicmetrics_bytesout_total', allTopics)]]),
        series('Records in', 'cps', [[perSecond('kafka_server_brokertopicmetrics_messagesin_total', allTopics)]]),
        series('Request rate', 'reqps', [
          [
            'sum by (request) (rate(kafka_network_requestmetrics_requests_total{job="$job", namespace="$namespace", instance=~"$instance"}[$__rate_interval]))',
            '{{request}}',
          ],
        ]),
        series('Error rate by error code', 'cps', [
          [
            'sum by (error) (rate(kafka_network_requestmetrics_errors_total{job="$job", namespace="$namespace", instance=~"$instance", error!="NONE"}[$__rate_interval]))',
            '{{error}}',
          ],
        ]),
        series('Connections', 'short', [
          [`sum by (instance, process) (kafka_server_socket_server_metrics_connection_count${here})`],
        ]),
      ],
    ],
    [
      'Latency (p99)',
      [
        series('Produce', 'ms', [[latency('Produce')]]),
        series('Consumer fetch (including wait time)', 'ms', [[latency('FetchConsumer')]]),
        series('Log flush (fsync)', 'ms', [
          [
            `kafka_log_logflushstats_logflushrateandtimems{job="$job", namespace="$namespace", instance=~"$instance", quantile="0.99"}`,
          ],
        ]),
      ],
    ],
    [
      'Replication',
      [
        series('Leader count', 'short', [[`kafka_server_replicamanager_leadercount${here}`]]),
        series('Maximum replica lag (records)', 'short', [
          [`max by (instance, process) (kafka_server_replicafetchermanager_maxlag${here})`],
        ]),
        series('ISR shrinks and expands', 'cps', [
          [perSecond('kafka_server_replicamanager_isrshrinks_total'), '{{instance}} {{process}} shrinks'],
          [perSecond('kafka_server_replicamanager_isrexpands_total'), '{{instance}} {{process}} expands'],
        ]),
      ],
    ],
    [
      'Tiered storage',
      [
        series('Uploads and downloads', 'Bps', [
          [perSecond(`${REMOTE}copybytes_total`), '{{instance}} {{process}} uploads'],
          [perSecond(`${REMOTE}fetchbytes_total`), '{{instance}} {{process}} downloads'],
        ]),
        series('Upload lag', 'bytes', [[remoteByTopic('copylagbytes'), '{{topic}}']]),
        series('Size in the bucket', 'bytes', [[remoteByTopic('logsizebytes'), '{{topic}}']]),
        series('Failed requests to the store', 'cps', [
          [perSecond(`${REMOTE}copyerrors_total`), '{{instance}} {{process}} uploads'],
          [perSecond(`${REMOTE}fetcherrors_total`), '{{instance}} {{process}} downloads'],
          [perSecond(`${REMOTE}deleteerrors_total`), '{{instance}} {{process}} deletions'],
        ]),
        series('Failing replicas', 'short', [[`sum by (cause) (kavka_remote_failing_partitions${here})`, '{{cause}}']]),
        series('Memory for downloads', 'bytes', [[`kavka_remote_cache_bytes${here}`]]),
      ],
    ],
    [
      'Backup',
      [
        series('Age of the newest restore point', 's', [[`min(kavka_backup_age_seconds${here})`, 'age']]),
        series('Backup and restore traffic', 'Bps', [
          [`sum by (operation) (rate(kavka_backup_bytes_total${here}[$__rate_interval]))`, '{{operation}}'],
        ]),
        series('Failing tasks and loading topics', 'short', [
          [`sum by (task) (kavka_backup_failing_tasks${here})`, '{{task}} failing'],
          [`max(kavka_backup_loading_topics${here})`, 'loading topics'],
        ]),
      ],
    ],
    [
      'Cluster links',
      [
        series('Link lag in records', 'short', [[`sum by (link) (kavka_link_lag_records${here})`, '{{link}}']]),
        series('Link lag in seconds', 's', [[`max by (link) (kavka_link_lag_seconds${here})`, '{{link}}']]),
        series('Link traffic', 'Bps', [
          [`sum by (link) (rate(kavka_link_copied_bytes_total${here}[$__rate_interval]))`, '{{link}}'],
        ]),
        series('Stopped partitions, problems and pauses', 'short', [
          [`max by (link) (kavka_link_stopped_partitions${here})`, '{{link}} stopped partitions'],
          [`sum by (link) (kavka_link_problems${here})`, '{{link}} problems'],
          [`max by (link) (kavka_link_paused${here})`, '{{link}} paused'],
        ]),
      ],
    ],
  ],
}
