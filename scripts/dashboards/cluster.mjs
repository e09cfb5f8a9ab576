// The cluster dashboard: health, throughput, latency and replication.
import { names, series, stat, state } from './panels.mjs'

const here = '{job="$job", namespace="$namespace", instance=~"$instance"}'
/** Selects the totals: byte and record counters also have one series per topic. */
const allTopics = '{job="$job", namespace="$namespace", instance=~"$instance", topic=""}'
const perSecond = (name, labels = here) => `sum by (instance, process) (rate(${name}${labels}[$__rate_interval]))`
const latency = (request) =>
  `kafka_network_requestmetrics_totaltimems{job="$job", namespace="$namespace", instance=~"$instance", request="${request}", quantile="0.99"}`
const produce = (part) =>
  `rate(kafka_network_requestmetrics_totaltimems_${part}{job="$job", namespace="$namespace", instance=~"$instance", request="Produce"}[$__rate_interval])`

// Without an active controller, the nodes export their last known counts. These queries then return nothing.
const all = '{job="$job", namespace="$namespace"}'
const isController = `kafka_controller_kafkacontroller_activecontrollercount${all}`
const ofController = (name) => `max(kafka_controller_kafkacontroller_${name}${all} and ${isController} == 1)`
const ofLeaders = (name) => `sum(kafka_server_replicamanager_${name}${all}) and on () ${isController} == 1`
const freshStatus = `kavka_cluster_status${all} unless ignoring (kind) kavka_cluster_problems{job="$job", namespace="$namespace", kind="no-controller"} > 0`
const orNone = (query) => `${query} or on () label_replace(0 * max(${freshStatus}), "kind", "none", "", "")`

const REMOTE = 'kafka_server_brokertopicmetrics_remote'
const remoteByTopic = (name) =>
  `topk(20, sum by (topic) (${REMOTE}${name}{job="$job", namespace="$namespace", instance=~"$instance", topic!=""}))`

export const cluster = {
  file: 'cluster',
  title: 'Kavka: cluster',
  description: 'Cluster health, throughput, request latency and replication.',
  variables: ['job', 'namespace', 'instance'],
  collapsed: ['Tiered storage', 'Backup', 'Cluster links'],
  rows: [
    [
      'Health',
      [
        state('Health verdict', `max(${freshStatus}) or max(kavka_cluster_status${all})`, [
          ['Healthy', 'green'],
          ['Degraded', 'orange'],
          ['Unavailable', 'red'],
        ]),
        names('Problems and notices', orNone(`max by (kind) (kavka_cluster_problems${all}) > 0`), '{{kind}}', 'orange'),
        names(
          'Faulty nodes',
          orNone(`group by (kind, node) (kavka_cluster_problem_node${all})`),
          '{{kind}} {{node}}',
          'red',
        ),
        {
          ...series('Write latency', 'ms', [
            [`max(${latency('Produce')} and ignoring (quantile) ${produce('count')} > 0)`, 'p99 of the slowest leader'],
            [`sum(${produce('sum')}) / (sum(${produce('count')}) > 0)`, 'mean'],
          ]),
          width: 12,
        },
        {
          ...series('Consumer lag in seconds, and its cause', 's', [
            [
              `topk(10, max by (consumergroup, cause) (kavka_consumergroup_lag_cause${all} * ignoring (cause) group_left kavka_consumergroup_lag_seconds${all}))`,
              '{{consumergroup}} (cause: {{cause}})',
            ],
          ]),
          width: 12,
        },
        stat('Active brokers', ofController('activebrokercount')),
        stat('Fenced brokers', ofController('fencedbrokercount'), { badFrom: 1 }),
        stat('Active controllers', `sum(${isController})`, { goodIs: 1 }),
        stat('Offline partitions', ofController('offlinepartitionscount'), { badFrom: 1 }),
        stat('Under min ISR partitions', ofLeaders('underminisrpartitioncount'), { badFrom: 1 }),
        stat('Under-replicated partitions', ofLeaders('underreplicatedpartitions'), { badFrom: 1 }),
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
