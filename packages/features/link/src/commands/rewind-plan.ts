/**
 * Checks that the records below a stop match the source. A recreated topic or a restored source can reuse leader
 * epochs, so it looks truncated at its end although its earlier records differ too.
 */
import { leaderSource, offsetsAt, OffsetTime, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { rewindFloorOf } from '@kavka/controller'
import { recordsOf, topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import type { NamedStop } from '../link-metadata.ts'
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

export async function planRewinds(
  command: Command,
  source: Source,
  stopped: readonly NamedStop[],
): Promise<{ rewinds: Rewind[]; warnings: string[] }> {
  const { ports, checkAwaited } = command
  const topics = await source.topics([...new Set(stopped.map(({ topic }) => topic))])
  for (const { topic, topicId } of stopped)
    if (isRecreated(ports.image().links.topics.get(topicId)!, topics.get(topic)?.topicId ?? ZERO_UUID))
      throw invalid(`The source has recreated topic ${topic} since the stop. Choose recopy`)
  const rewinds = stopped.map(({ topic, topicId, partition, stop }) => {
    return { topic, topicId, partition, offset: stop.offset!, records: Infinity }
  })
  const obstacles = await attemptEach(rewinds, async (rewind) => {
    checkAwaited()
    const floor = rewindFloorOf(ports.image(), rewind.topicId, rewind.partition)
    return (await keepsSharedRecords(ports.local, source.client, rewind))
      ? obstacleToRewind(source.client, rewind, rewind.offset, floor)
      : `has records below offset ${rewind.offset} that differ from the source's, or that cannot be compared`
  })
  for (const [rewind, result] of obstacles) {
    const name = topicPartitionName(rewind)
    if (!result.ok)
      throw invalid(
        `Failed to compare partition ${name} with the source: ${result.error.message}. ${isTopicDenial(result.error) ? 'Grant the link Read on the topic' : 'Repeat the command, or choose recopy'}`,
      )
    if (result.value !== null) throw invalid(`Partition ${name} ${result.value}. Choose recopy`)
  }
  return compactionEffects(command, rewinds)
}

async function keepsSharedRecords(local: KafkaClient, source: KafkaClient, rewind: Rewind): Promise<boolean> {
  if (rewind.offset === 0) return true
  const batchAt = async (offset: number) => {
    const [batch] = (await readBatches(leaderSource(local, rewind), offset, ONE_BATCH)).batches
    const records = batch === undefined ? null : recordsOf(batch.bytes, 0)
    return records?.ok === true ? records.value : []
  }
  const starts = await Promise.all([local, source].map((client) => offsetsAt(client, [rewind], OffsetTime.EARLIEST)))
  const range = { startOffset: Math.max(...starts.flat()), endOffset: rewind.offset }
  return (await compareNewest(leaderSource(source, rewind), { batchAt, isCurrent: () => true }, range)) === 'same'
}
