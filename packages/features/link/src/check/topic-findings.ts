/** What this cluster would treat differently in the source's topics. Pure. */
import type { BrokerConfig } from '@kavka/kernel'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding } from '@kavka/protocol'
import { hasSizeLimit } from '../source/topic-settings.ts'
import type { SurveyedTopic } from '../source/topic-survey.ts'

export interface CheckedTopic extends SurveyedTopic {
  readonly existingCopy: LinkFinding | null
  readonly errors: readonly string[]
  readonly hasOldFormat: boolean
  readonly sizeBytes: number | null
}

const SHORT_RETENTION_MS = 3_600_000
const SCHEMAS_TOPIC = '_schemas'

/** Topics with the same finding share one line. */
export function topicFindings(topics: readonly CheckedTopic[], brokers: number): LinkFinding[] {
  const all = topics.flatMap((topic) =>
    Array.from(findingsOf(topic, brokers), (finding) => ({ finding, name: topic.name })),
  )
  return Array.from(
    Map.groupBy(all, ({ finding }) => finding.message),
    ([message, same]) => ({
      ...same[0]!.finding,
      message: `${same.length === 1 ? 'Topic' : 'Topics'} ${same.map(({ name }) => name).join(', ')}: ${message}`,
    }),
  )
}

function* findingsOf(topic: CheckedTopic, brokers: number): Generator<LinkFinding> {
  const { obstacle, configs, replicationFactor, sourceReplicas } = topic
  if (topic.existingCopy !== null) yield topic.existingCopy
  for (const message of topic.errors) yield linkFinding('copy-failed', 'topics', message)
  if (obstacle !== null) return
  for (const message of topic.omitted) yield linkFinding('topic-settings', 'settings', message)
  if (topic.hasOldFormat)
    yield linkFinding(
      'info',
      'formats',
      'Records in the message formats before Kafka 0.11 are converted, with the same offsets. Clients before 0.11 cannot read them here',
    )
  if (topic.hasOldFormat && hasSizeLimit(topic))
    yield linkFinding(
      'topic-settings',
      'formats',
      `The conversion adds about 40 bytes to each uncompressed record. After the cutover, retention.bytes=${configs['retention.bytes']} can delete records that the source keeps, so raise it in the source first`,
    )
  if (replicationFactor > brokers)
    yield linkFinding(
      'copy-failed',
      'replicas',
      `The replication factor ${replicationFactor} exceeds the number of brokers (${brokers})`,
    )
  else if (replicationFactor !== sourceReplicas)
    yield linkFinding(
      replicationFactor < sourceReplicas ? 'topic-settings' : 'info',
      'replicas',
      `The replication factor will be ${replicationFactor} instead of ${sourceReplicas}`,
    )
  else if (replicationFactor === 1 && brokers > 1)
    yield linkFinding(
      'topic-settings',
      'replicas',
      'The replication factor will be 1, as in the source. Use --replication-factor for more',
    )
  const policy = configs['cleanup.policy'] ?? ''
  for (const key of [
    ...(policy.includes('compact') ? ['delete.retention.ms'] : []),
    ...(policy.includes('delete') ? ['retention.ms'] : []),
  ]) {
    const retentionMs = Number(configs[key] ?? -1)
    if (retentionMs >= 0 && retentionMs < SHORT_RETENTION_MS)
      yield linkFinding(
        'topic-settings',
        'settings',
        `${key} is only ${retentionMs}. A partition can stop if the copy is behind for longer`,
      )
  }
}

export function schemaFinding(
  topics: readonly CheckedTopic[],
  config: BrokerConfig,
  conflict: string | null,
): LinkFinding {
  if (conflict !== null) return linkFinding('schemas-differ', 'schemas', conflict)
  const copied = (name: string): boolean =>
    topics.some((topic) => topic.name === name && (topic.obstacle === null || topic.existingCopy?.level === 'note'))
  const own = config.kavkaSchemaRegistryTopic
  if (config.kavkaSchemaRegistryEnable && copied(own))
    return linkFinding(
      'info',
      'schemas',
      `Schemas keep their IDs. The built-in registry serves them from topic ${own}, and accepts changes after its promotion`,
    )
  if (copied(SCHEMAS_TOPIC))
    return linkFinding(
      'schemas-differ',
      'schemas',
      `Topic ${SCHEMAS_TOPIC} is copied, but no built-in registry serves it. See kavka.schema.registry.enable and kavka.schema.registry.topic`,
    )
  return linkFinding(
    'info',
    'schemas',
    `No topic ${own} is copied. If you use a schema registry, run \`kavka schema import\``,
  )
}
