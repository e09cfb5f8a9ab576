/**
 * A position in a partition, as given on the command line: `start`, `end`, `42`, `-10` (the last ten),
 * `@2026-12-20T10:00`, `@-2h`, `@1700000000000`.
 */
import { listOffsets, OffsetTime, positionIn, resolvePosition } from '@kavka/client'
import type { KafkaClient, Position } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { asUsageError } from '../session/failures.ts'
import { UsageError } from '../usage-error.ts'
import { waitForLeaders } from './wait-for-leaders.ts'

type IsolationLevel = 'read_uncommitted' | 'read_committed'

export function parsePosition(text: string, nowMs: number): Position {
  const position = positionIn(text, nowMs)
  if (position === null) {
    throw new UsageError(
      `kavka: invalid position '${text}': expected start, end, an offset (42), -10 for the last ten records, or a time (@2026-12-31T12:00, @-2h)`,
    )
  }
  return position
}

/**
 * Resolves the position to an offset in each partition, clamped to the log's range. With read_committed, the range ends
 * at the last stable offset (LSO).
 */
export async function offsetsOf(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  position: Position,
  isolationLevel: IsolationLevel = 'read_uncommitted',
): Promise<readonly number[]> {
  await waitForLeaders(client, partitions)
  const resolved = await resolvePosition(partitions, position, (time) =>
    offsetsAt(client, partitions, time, time === OffsetTime.LATEST ? isolationLevel : 'read_uncommitted'),
  )
  return resolved.map(({ offset }) => offset)
}

async function offsetsAt(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  time: number,
  isolationLevel: IsolationLevel = 'read_uncommitted',
) {
  const results = await listOffsets(
    client,
    partitions.map((partition) => ({ ...partition, time })),
    { isolationLevel, withGaps: true },
  )
  return results.map(({ item, value, error }) => {
    if (value === null) throw asUsageError(error, `${item.topic}, partition ${item.partition}`)
    return value
  })
}
