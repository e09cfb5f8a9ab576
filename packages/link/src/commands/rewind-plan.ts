/**
 * Finds the offsets of a rewind. A recreated topic or a restored source can reuse leader epochs, so it looks truncated
 * at its end although its earlier records differ too. The rewind can remove the last evidence of that.
 */
import { leaderSource, offsetsAt, OffsetTime, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { rewindFloorOf } from '@kavka/controller'
import { recordsOf, topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { compareNewest } from '../source/shared-records.ts'
import type { Source } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { isTopicDenial } from '../source/permissions.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { compactionEffects } from './compaction-effects.ts'
import { obstacleToRewind } from './rewind-floor.ts'
import type { Rewind } from './rewound-groups.ts'

const ONE_BATCH = { isolation: 'read_uncommitted', bytesMax: 1 } as const

interface PlannedRewind extends Rewind {
  readonly restarts: boolean
}

export async function planRewinds(
  command: Command,
  source: Source,
  stopped: readonly NamedPartition[],
): Promise<{ rewinds: PlannedRewind[]; warnings: string[] }> {
  const { ports, checkAwaited } = command
  const topics = await source.topics([...new Set(stopped.map(({ topic }) => topic))])
  for (const { topic, topicId } of stopped)
    if (isRecreated(ports.image().links.topics.get(topicId)!, topics.get(topic)?.topicId ?? ZERO_UUID))
      throw invalid(`The source has recreated topic ${topic} since the stop. Choose recopy`)
  const results = await attemptEach(stopped, async (record) => {
    checkAwaited()
    const sourceStart = await startOf(source.client, record)
    const offset = await sharedEnd(ports.local, source.client, record, sourceStart)
    const floor = rewindFloorOf(ports.image(), record.topicId, record.partition)
    return {
      offset,
      restarts: offset === sourceStart,
      obstacle: await obstacleToRewind(source.client, record, offset, floor),
    }
  })
  const rewinds = results.map(([{ topic, topicId, partition }, result]) => {
    const name = topicPartitionName({ topic, partition })
    if (!result.ok)
      throw invalid(
        `Failed to compare partition ${name} with the source: ${result.error.message}. ${isTopicDenial(result.error) ? 'Grant the link Read on the topic' : 'Repeat the command, or choose recopy'}`,
      )
    if (result.value.obstacle !== null) throw invalid(`Partition ${name} ${result.value.obstacle}. Choose recopy`)
    const { offset, restarts } = result.value
    return { topic, topicId, partition, offset, records: Infinity, restarts }
  })
  const lowered = rewinds.filter(({ offset }, index) => offset < stopped[index]!.stopOffset)
  const warning = `The earlier records of these partitions differ from the source's, cannot be compared or have gaps, so the copy and its groups go back to the source's log start offset: ${lowered.map(topicPartitionName).join(', ')}`
  const effects = await compactionEffects(command, rewinds)
  return { ...effects, warnings: [...(lowered.length === 0 ? [] : [warning]), ...effects.warnings] }
}

async function startOf(client: KafkaClient, partition: NamedPartition): Promise<number> {
  return (await offsetsAt(client, [partition], OffsetTime.EARLIEST))[0]!
}

async function sharedEnd(
  local: KafkaClient,
  source: KafkaClient,
  record: NamedPartition,
  sourceStart: number,
): Promise<number> {
  const endOffset = record.stopOffset
  if (endOffset <= sourceStart) return endOffset
  if (record.hasUntrackedGaps && record.successorEnd > endOffset) return sourceStart
  const batchAt = async (offset: number) => {
    const [batch] = (await readBatches(leaderSource(local, record), offset, ONE_BATCH)).batches
    const records = batch === undefined ? null : recordsOf(batch.bytes, 0)
    return records?.ok === true ? records.value : []
  }
  const range = { startOffset: Math.max(sourceStart, await startOf(local, record)), endOffset }
  const verdict = await compareNewest(leaderSource(source, record), { batchAt, isCurrent: () => true }, range)
  return verdict === 'same' ? endOffset : sourceStart
}
