/**
 * Sends a list request to every broker. If the coordinator of an entry moves in the meantime, both the old and the new
 * coordinator could omit the entry. The leaders of the coordinator topic are therefore compared before and after the
 * request. The request is repeated if a leader changed or a broker failed.
 */
import type { KafkaClient } from '../cluster/kafka-client.ts'
import { isRetriable } from '../cluster/retriable.ts'
import { ErrorCode } from '@kavka/protocol'
import type { RequestBody, ResponseOf } from '../connection/api.ts'
import { BrokerError, ClientError, DeadlineError } from '../errors.ts'
import { retryBackoffMs } from './retry-backoff.ts'

export interface CoordinatorResponse<Response> {
  readonly nodeId: number
  readonly response: Response
}

type ListApi = 'ListTransactions' | 'ListGroups'

export interface ListOptions {
  readonly timeoutMs?: number
  /** Accepts a partial result: makes one attempt, and receives each broker that fails. */
  readonly onUnavailable?: (nodeId: number) => void
}

interface CoordinatorRequestOptions extends ListOptions {
  /** The error message for a broker that returns an error. Default: the error code's message. */
  readonly errorMessageOf?: (nodeId: number) => string
}

/**
 * `topic` is the coordinators' state topic. Resolves with the responses in node ID order. Rejects on the first
 * non-retriable error.
 */
export async function requestFromCoordinators<Name extends ListApi>(
  client: KafkaClient,
  topic: string,
  name: Name,
  body: RequestBody<Name>,
  options: CoordinatorRequestOptions = {},
): Promise<readonly CoordinatorResponse<ResponseOf<Name>>[]> {
  const { scheduler, config } = client
  if (options.onUnavailable !== undefined)
    return sendToAll(client, name, body, { timeoutMs: config.requestTimeoutMs, ...options })
  const startedMs = scheduler.monotonicMs()
  const deadlineMs = startedMs + (options.timeoutMs ?? config.defaultApiTimeoutMs)
  const leftMs = (): number => Math.max(1, deadlineMs - scheduler.monotonicMs())
  for (let attempts = 1; ; attempts++) {
    let reason: unknown = MOVING
    try {
      const before = await leadersOf(client, topic, leftMs())
      const responses = await sendToAll(client, name, body, {
        ...options,
        timeoutMs: Math.min(config.requestTimeoutMs, leftMs()),
      })
      if ((await leadersOf(client, topic, leftMs())) === before) return responses
    } catch (error) {
      if (!isRetriable(error)) throw error
      reason = error
    }
    const pauseMs = retryBackoffMs(client, { attempts, reason, deadlineMs })
    if (pauseMs === null) {
      if (reason instanceof DeadlineError && client.retryPolicy !== null) throw reason
      throw new DeadlineError(name, { attempts, neverSent: false, cause: reason })
    }
    if (reason !== MOVING)
      client.noteRetry({ reason: reason as Error, attempts, elapsedMs: scheduler.monotonicMs() - startedMs })
    client.invalidateMetadata()
    await client.pause(pauseMs)
  }
}

const MOVING = new Error('a coordinator moved during the request')

/** A user who cannot describe the topic sees no leaders, so the first responses are accepted. */
async function leadersOf(client: KafkaClient, topic: string, timeoutMs: number): Promise<string> {
  const { topics } = await client.refresh([topic], { timeoutMs })
  return (topics[0]?.partitions ?? [])
    .map(({ partitionIndex, leaderId, leaderEpoch }) => `${partitionIndex} ${leaderId} ${leaderEpoch}`)
    .toSorted()
    .join()
}

async function sendToAll<Name extends ListApi>(
  client: KafkaClient,
  name: Name,
  body: RequestBody<Name>,
  { timeoutMs, errorMessageOf, onUnavailable }: CoordinatorRequestOptions & { readonly timeoutMs: number },
): Promise<readonly CoordinatorResponse<ResponseOf<Name>>[]> {
  const nodeIds = client.cluster.brokers.map(({ nodeId }) => nodeId).toSorted((a, b) => a - b)
  const responses = await Promise.all(
    nodeIds.map(async (nodeId) => {
      try {
        const connection = await client.connectTo(nodeId, { timeoutMs })
        const response = await connection.request(name, body, { timeoutMs })
        if (response.errorCode !== ErrorCode.NONE) throw new BrokerError(response.errorCode, errorMessageOf?.(nodeId))
        return { nodeId, response }
      } catch (error) {
        if (onUnavailable === undefined || !(error instanceof ClientError)) throw error
        onUnavailable(nodeId)
        return null
      }
    }),
  )
  return responses.filter((one) => one !== null)
}
