// The topics dashboard: consumer lag, and the largest and busiest topics.
import { series } from './panels.mjs'

const groups = '{job="$job", namespace="$namespace", consumergroup=~"$group", topic=~"$topic"}'
const topicRate = (name) =>
  `topk(20, sum by (topic) (rate(${name}{job="$job", namespace="$namespace", topic=~"$topic", topic!=""}[$__rate_interval])))`

export const topics = {
  file: 'topics',
  title: 'Kavka: topics and groups',
  description: 'Consumer lag, and the largest and busiest topics.',
  variables: ['job', 'namespace', 'topic', 'group'],
  rows: [
    [
      'Consumer groups',
      [
        series('Consumer lag (records)', 'short', [
          [`sum by (consumergroup, topic) (kafka_consumergroup_lag_sum${groups})`, '{{consumergroup}} {{topic}}'],
        ]),
        series('Consumption rate (by committed offset)', 'cps', [
          [
            `sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum${groups}[$__rate_interval]))`,
            '{{consumergroup}} {{topic}}',
          ],
        ]),
        series('Members', 'short', [
          [
            'sum by (consumergroup) (kafka_consumergroup_members{job="$job", namespace="$namespace", consumergroup=~"$group"})',
            '{{consumergroup}}',
          ],
        ]),
      ],
    ],
    [
      'Top 20 topics',
      [
        series('Bytes in', 'Bps', [[topicRate('kafka_server_brokertopicmetrics_bytesin_total'), '{{topic}}']]),
        series('Bytes out', 'Bps', [[topicRate('kafka_server_brokertopicmetrics_bytesout_total'), '{{topic}}']]),
        series('Log size (all replicas)', 'bytes', [
          [
            'topk(20, sum by (topic) (kafka_log_log_size{job="$job", namespace="$namespace", topic=~"$topic"}))',
            '{{topic}}',
          ],
        ]),
        series('Retained records', 'short', [
          [
            'topk(20, sum by (topic) (kafka_topic_partition_current_offset{job="$job", namespace="$namespace", topic=~"$topic"} - kafka_topic_partition_oldest_offset{job="$job", namespace="$namespace", topic=~"$topic"}))',
            '{{topic}}',
          ],
        ]),
        series('Under-replicated partitions', 'short', [
          [
            'sum by (topic) (kafka_topic_partition_under_replicated_partition{job="$job", namespace="$namespace", topic=~"$topic"})',
            '{{topic}}',
          ],
        ]),
      ],
    ],
  ],
}
