/** Selects the partitions for `kafka-get-offsets`. */
import type { TopicPartition } from '@kavka/protocol'
import { includeList } from '../../text/include-list.ts'
import { fail } from '../../tool.ts'

export type PartitionFilter = (partition: TopicPartition) => boolean

const RULE = /^([^:,]*)(?::(?:([0-9]*)|([0-9]*)-([0-9]*)))?$/

/** Builds a filter from `--topic` and `--partitions`. */
export function filterOf(topicPattern: string | undefined, partitionIds: string | undefined): PartitionFilter {
  const topics = includeList(topicPattern ?? '.*')
  const wanted = (partitionIds ?? '').split(',').filter((id) => id !== '')
  if (wanted.some((id) => !/^[-+]?\d+$/.test(id))) {
    fail(
      `Error occurred: --partitions expects a comma separated list of numeric partition ids, but received: ${partitionIds}`,
    )
  }
  const ids = new Set(wanted.map(Number))
  return ({ topic, partition }) => topics.test(topic) && (ids.size === 0 || ids.has(partition))
}

/** Builds a filter from `--topic-partitions`, such as `orders:1,payments:0-3,.*:5-`. */
export function filterOfRules(rules: string): PartitionFilter {
  const filters = rules.split(',').map(filterOfRule)
  return (partition) => filters.some((matches) => matches(partition))
}

function filterOfRule(rule: string): PartitionFilter {
  const [, pattern, only, from, to] = RULE.exec(rule) ?? fail(`Error occurred: Invalid rule specification: ${rule}`)
  const topics = includeList(pattern || '.*')
  const [start, end] = only ? [Number(only), Number(only) + 1] : [Number(from || 0), Number(to || Infinity)]
  return ({ topic, partition }) => topics.test(topic) && partition >= start && partition < end
}
