/** Opens one side of a comparison as a `read_committed` consumer. */
import { ClientError, leaderSource, offsetsAt, OffsetTime, readBatches } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { ComparedLog } from './compare-logs.ts'

const READ = { isolation: 'read_committed', bytesMax: 1 << 20 } as const

/** The start and end offsets are the leader's, whichever replica `replica` reads. */
export async function openLog(
  name: string,
  client: KafkaClient,
  partition: TopicPartition,
  checkAwaited: () => void,
  replica = leaderSource(client, partition),
): Promise<ComparedLog & { readonly startOffset: number }> {
  checkAwaited()
  const readEndOffset = async (): Promise<number> =>
    (
      await readFrom(name, () => offsetsAt(client, [partition], OffsetTime.LATEST, { isolationLevel: READ.isolation }))
    )[0]!
  const [[startOffset = 0], endOffset] = await Promise.all([
    readFrom(name, () => offsetsAt(client, [partition], OffsetTime.EARLIEST)),
    readEndOffset(),
  ])
  const read = (offset: number) => {
    checkAwaited()
    return readFrom(name, () => readBatches(replica, offset, READ))
  }
  return { name, startOffset, endOffset, read, readEndOffset }
}

export async function readFrom<Value>(name: string, read: () => Promise<Value>): Promise<Value> {
  const result = await attempt(read)
  if (result.ok) return result.value
  throw new ClientError(`Failed to read ${name}: ${result.error.message}`)
}
