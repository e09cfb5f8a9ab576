/** Problems that brokers report in DescribeLogDirs: uncleanable logs and blocked dead-letter queues (DLQs). */
import { describeLogDirs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'

export interface LogProblem {
  readonly broker: number
  readonly partition: string
  readonly logDir: string
  readonly reason: string
}

export interface LogProblems {
  readonly uncleanable: readonly LogProblem[]
  /** The source partitions for which a share group cannot write dead-letter records. */
  readonly blockedDeadLetters: readonly LogProblem[]
  /** Brokers that did not respond or denied the request. */
  readonly uncleanableUnknownOn: readonly number[]
}

/** An unresponsive broker must not delay the results of the others. */
const RESPONSE_TIMEOUT_MS = 3_000

/** The brokers in `unresponsive` are not asked. */
export async function logProblems(
  client: KafkaClient,
  brokers: readonly number[],
  unresponsive: readonly number[] = [],
): Promise<LogProblems> {
  const tooLate = client.pause(RESPONSE_TIMEOUT_MS).then(
    () => null,
    () => null,
  )
  const results = await Promise.all(
    brokers.map(async (broker) => {
      if (unresponsive.includes(broker)) return { broker, logs: null }
      const logs = await Promise.race([logsOf(client, broker).catch(() => null), tooLate])
      return { broker, logs }
    }),
  )
  return {
    uncleanable: results.flatMap(({ logs }) => logs?.uncleanable ?? []),
    blockedDeadLetters: results.flatMap(({ logs }) => logs?.blockedDeadLetters ?? []),
    uncleanableUnknownOn: results.filter(({ logs }) => logs === null).map(({ broker }) => broker),
  }
}

async function logsOf(client: KafkaClient, broker: number): Promise<Omit<LogProblems, 'uncleanableUnknownOn'>> {
  const logs = (await describeLogDirs(client, broker, null)).flatMap(({ logDir, replicas }) =>
    replicas.map((one) => ({ one, log: { broker, partition: topicPartitionName(one), logDir } })),
  )
  return {
    uncleanable: logs.flatMap(({ one: { uncleanableReason: reason }, log }) =>
      reason === '' ? [] : [{ ...log, reason }],
    ),
    blockedDeadLetters: logs.flatMap(({ one: { blockedDeadLetters: lines }, log }) =>
      lines === '' ? [] : lines.split('\n').map((reason) => ({ ...log, reason })),
    ),
  }
}
