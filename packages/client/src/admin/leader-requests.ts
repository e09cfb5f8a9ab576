/** Sends a request for many partitions: one request per leader, with retries for partitions whose leader changed. */
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import type { BrokerConnection } from '../connection/broker-connection.ts'
import { BrokerError } from '../errors.ts'
import { retryBackoffMs } from './retry-backoff.ts'

export interface LeaderResult<Item, Value> {
  readonly item: Item
  /** Null if `error` is set. */
  readonly value: Value | null
  readonly error: Error | null
}

/** The result for one partition in a response. */
export interface PartitionResult<Value> extends TopicPartition {
  readonly errorCode: number
  readonly errorMessage?: string | null
  readonly value: Value | null
}

export interface ItemsOfTopic<Item> {
  readonly name: string
  readonly items: readonly Item[]
}

export interface LeaderRequestOptions<Item, Value> {
  readonly timeoutMs?: number
  /** Disables retries. */
  readonly isOnce?: boolean
  readonly ask: (
    connection: BrokerConnection,
    topics: readonly ItemsOfTopic<Item>[],
    timeoutMs: number,
  ) => Promise<readonly PartitionResult<Value>[]>
}

/**
 * Resolves with the results in the order of `items`. A partition that has not succeeded by the deadline gets its last
 * error.
 */
export async function requestFromLeaders<Item extends TopicPartition, Value>(
  client: KafkaClient,
  items: readonly Item[],
  options: LeaderRequestOptions<Item, Value>,
): Promise<readonly LeaderResult<Item, Value>[]> {
  const { scheduler, config } = client
  const startedMs = scheduler.monotonicMs()
  const deadlineMs = startedMs + (options.timeoutMs ?? config.defaultApiTimeoutMs)
  const responses = new Map<Item, LeaderResult<Item, Value>>()
  let open = [...items]
  for (let attempt = 1; open.length > 0; attempt++) {
    const leftMs = Math.max(1, deadlineMs - scheduler.monotonicMs())
    await sendOnce(client, open, { ...options, timeoutMs: Math.min(config.requestTimeoutMs, leftMs) }, responses)
    open = open.filter((item) => isRetriable(responses.get(item)!.error))
    if (open.length === 0 || options.isOnce === true) break
    const reason = responses.get(open[0]!)!.error!
    const pauseMs = retryBackoffMs(client, { attempts: attempt, reason, deadlineMs })
    if (pauseMs === null) break
    client.noteRetry({ reason, attempts: attempt, elapsedMs: scheduler.monotonicMs() - startedMs })
    client.invalidateMetadata()
    await client.pause(pauseMs)
  }
  return items.map((item) => responses.get(item)!)
}

async function sendOnce<Item extends TopicPartition, Value>(
  client: KafkaClient,
  items: readonly Item[],
  options: LeaderRequestOptions<Item, Value> & { readonly timeoutMs: number },
  responses: Map<Item, LeaderResult<Item, Value>>,
): Promise<void> {
  const fail = (failed: readonly Item[], error: Error): void => {
    for (const item of failed) responses.set(item, { item, value: null, error })
  }
  const unknown = items.filter((item) => client.cluster.trustedLeader(item) === null)
  if (unknown.length > 0) {
    try {
      await client.refresh([...new Set(unknown.map(({ topic }) => topic))], { timeoutMs: options.timeoutMs })
    } catch (error) {
      return fail(items, error as Error)
    }
  }
  const byLeader = Map.groupBy(items, (item) => client.cluster.partition(item)?.leaderId ?? null)
  await Promise.all(
    Array.from(byLeader, async ([leaderId, asked]) => {
      if (leaderId === null)
        return asked.forEach((item) => fail([item], new BrokerError(client.cluster.errorOf(item.topic))))
      if (leaderId < 0) return fail(asked, new BrokerError(ErrorCode.LEADER_NOT_AVAILABLE))
      try {
        const topics = Array.from(
          Map.groupBy(asked, ({ topic }) => topic),
          ([name, ofTopic]) => ({ name, items: ofTopic }),
        )
        const connection = await client.connectTo(leaderId)
        const completed = new Map(
          (await options.ask(connection, topics, options.timeoutMs)).map((one) => [
            `${one.topic}-${one.partition}`,
            one,
          ]),
        )
        for (const item of asked) responses.set(item, resultOf(item, completed.get(`${item.topic}-${item.partition}`)))
      } catch (error) {
        fail(asked, error as Error)
      }
    }),
  )
}

function resultOf<Item, Value>(item: Item, response: PartitionResult<Value> | undefined): LeaderResult<Item, Value> {
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage = null, value = null } = response ?? {}
  return errorCode === ErrorCode.NONE
    ? { item, value, error: null }
    : { item, value: null, error: new BrokerError(errorCode, errorMessage) }
}
