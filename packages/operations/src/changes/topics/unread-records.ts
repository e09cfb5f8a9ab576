/** The erased records that groups have not read. */
import { nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { offsetsBetween } from '@kavka/protocol'
import type { OffsetGap, TopicPartition } from '@kavka/protocol'
import { counted } from '../../diagnosis/wording.ts'
import type { Effect } from '../plan.ts'
import { storedOffsets } from '../../admin/stored-offsets.ts'
import { topicReaders } from './topic-readers.ts'
import type { TopicReaders } from './topic-readers.ts'

const EFFECTS_MAX = 20

/** The oldest `erased` records of a partition. */
export interface Erasure extends TopicPartition {
  readonly erased: number
  readonly start: number
  readonly gaps?: readonly OffsetGap[] | undefined
}

export async function readersWithOffsets(client: KafkaClient, topics: readonly string[]): Promise<TopicReaders> {
  const { readers, unknown } = await topicReaders(client, topics)
  const groups = await Promise.all(
    Array.from(
      Map.groupBy(readers, ({ group }) => group),
      async ([group, some]) => {
        const stored = storedOffsets(client, group, some[0]!.type, { requireStable: false })
        return [group, await stored.catch(nullIfFailed)] as const
      },
    ),
  )
  const offsets = new Map(groups)
  const failures = groups
    .filter(([, stored]) => stored === null)
    .map(([group]) => `The offsets of group ${group} could not be read. It may lose unread records.`)
  return {
    readers: readers.map((reader) => ({ ...reader, offsets: offsets.get(reader.group) ?? undefined })),
    unknown: [...unknown, ...failures],
  }
}

/** A partition without a committed offset counts as unread. `isEstimate`: fewer records may be erased. */
export function unreadEffects({ readers }: TopicReaders, erasures: readonly Erasure[], isEstimate: boolean): Effect[] {
  const byTopic = Map.groupBy(erasures, ({ topic }) => topic)
  const effects = readers
    .flatMap(({ topic, group, type, offsets }) => {
      if (offsets === undefined) return []
      const stored = new Map(offsets.filter((one) => one.topic === topic).map((one) => [one.partition, one.offset]))
      let [count, total] = [0, 0]
      for (const { partition, erased, start, gaps } of byTopic.get(topic) ?? []) {
        count += Math.max(0, erased - offsetsBetween(start, stored.get(partition) ?? start, gaps))
        total += erased
      }
      // A share group may have acknowledged records after its start offset.
      const amount = `${isEstimate || isShareGroup(type) ? 'up to ' : ''}${count}`
      const text = `Group ${group} has not read ${amount} of the ${counted(total, 'erased record')} of topic ${topic}.`
      return count === 0 ? [] : [{ kind: 'skips', text, count } as const]
    })
    .toSorted((one, other) => other.count - one.count)
  if (effects.length <= EFFECTS_MAX) return effects
  const text = `Groups lose unread records in ${counted(effects.length - EFFECTS_MAX, 'more case')}.`
  return [...effects.slice(0, EFFECTS_MAX), { kind: 'skips', text }]
}

function isShareGroup(type: string): boolean {
  return type.toLowerCase() === 'share'
}
