import { describeLogDirs, nullIfFailed } from '@kavka/client'
import type { KafkaClient, LogDir } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'

/** An unresponsive broker must not delay the rest of a command's output for long. */
const TIMEOUT = { timeoutMs: 3_000 } as const

/** Returns a broker's log directories. Null if the broker did not respond or denied the request. */
export function logDirsOf(
  client: KafkaClient,
  broker: number,
  partitions: readonly TopicPartition[] | null = null,
): Promise<readonly LogDir[] | null> {
  return describeLogDirs(client, broker, partitions, TIMEOUT).catch(nullIfFailed)
}
