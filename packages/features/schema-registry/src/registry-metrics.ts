/** The registry's metrics. Only the leader of the topic reports the contents, so sums over nodes are correct. */
import type { CounterFamily } from '@kavka/kernel'
import type { LogFollower } from './log/log-follower.ts'
import type { RegistryNode, RegistryOptions } from './registry-node.ts'
import type { StoredVersion } from './state/registry-state.ts'
import { SCHEMA_TYPES } from './state/schema-content.ts'

/** Returns the counter of writes. */
export function registerMetrics(
  { nodeId, writableBytesMax }: RegistryOptions,
  node: RegistryNode,
  follower: LogFollower,
): CounterFamily {
  const { metrics } = node
  const isWriter = (): boolean => node.topic()?.leaderId === nodeId
  const liveSubjects = (): (readonly StoredVersion[])[] | null => {
    const { state, topicId } = follower.current
    if (!isWriter()) return null
    if (topicId !== null)
      return state
        .subjects()
        .map((subject) => state.liveVersions(subject))
        .filter(({ length }) => length > 0)
    // The next scrape has the values.
    void follower.catchUp()
    return null
  }
  metrics.gauge({
    name: 'kavka_schema_registry_writer',
    help: 'Whether this node leads the schemas topic and so performs the writes of the schema registry.',
    collect: () => [[Number(isWriter())]],
  })
  metrics.gauge({
    name: 'kavka_schema_registry_subjects',
    help: 'Subjects that are not deleted. Reported by the writer.',
    collect: () => [liveSubjects()].flatMap((subjects) => (subjects === null ? [] : [[subjects.length] as const])),
  })
  metrics.gauge({
    name: 'kavka_schema_registry_versions',
    help: 'Subject versions that are not deleted, by schema type. Reported by the writer.',
    labels: ['type'],
    collect: () => {
      const versions = liveSubjects()?.flat()
      if (versions === undefined) return []
      return SCHEMA_TYPES.map(
        (type) => [versions.filter(({ schemaType }) => schemaType === type).length, type] as const,
      )
    },
  })
  metrics.gauge({
    name: 'kavka_schema_registry_memory_bytes',
    help: 'Heap memory used by schemas and their settings.',
    collect: () => [[follower.current.state.bytes]],
  })
  metrics.gauge({
    name: 'kavka_schema_registry_memory_max_bytes',
    help: 'Heap memory limit for schemas, above which new schemas are rejected.',
    collect: () => [[writableBytesMax()]],
  })
  return metrics.counter({
    name: 'kavka_schema_registry_writes_total',
    help: 'Write requests to the schema registry, by operation and result: changed, unchanged or an error code.',
    labels: ['operation', 'result'],
  })
}
