/** Sends reads and writes to the leader of the schemas topic, which may be this node. */
import { ClientError, NotConnectedError } from '@kavka/client'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import type { Command, CommandName, ResultOf } from '../decisions/command.ts'
import type { ReadEpochs, RegistryNode, RegistryOptions, SchemasTopic } from '../registry-node.ts'
import type { RegistryError, RegistryResult } from '../schema-registry.ts'
import { RegistryCode } from '../state/errors.ts'
import type { LoggedRecord } from '../state/registry-state.ts'

export interface ReadRequest {
  readonly kind: 'read'
  readonly topicId: string
  readonly offset: number
}

export interface WriteRequest {
  readonly kind: 'write'
  readonly command: Command
  readonly timeoutMs: number
}

export interface LogSlice {
  readonly records: readonly LoggedRecord[]
  readonly nextOffset: number
  readonly endOffset: number
  /** Absent if the leader runs an earlier version. */
  readonly epochs?: ReadEpochs
  /** Whether offsets are missing, as they are after compaction. */
  readonly hasGaps: boolean
  /** False if a newer leader may have committed more. */
  readonly isConfirmed: boolean
}

export interface Written<Name extends CommandName = CommandName> {
  readonly result: ResultOf<Name>
  readonly hasChanged: boolean
}

/** The leader could not serve the request, but a later attempt may succeed. */
export interface Unavailable extends RegistryError {
  readonly mayBeApplied: boolean
}

export type LeaderRequest = ReadRequest | WriteRequest
export type LeaderReply<Value> = Result<Value, Unavailable>
type ValueOf<Request> = Request extends ReadRequest ? LogSlice : RegistryResult<Written>

export function unavailable(
  name: keyof typeof RegistryCode,
  message: string,
  mayBeApplied = false,
): LeaderReply<never> {
  return failure({ code: RegistryCode[name], message, mayBeApplied })
}

/** A leader that is shutting down hands over first, so its reply is worth a short wait. */
const FORMER_LEADER_GRACE_MS = 500
const RETRY_BACKOFF_MS = 50

export class LeaderClient {
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #serve: (request: LeaderRequest) => Promise<LeaderReply<unknown>>
  #isClosed = false

  constructor(
    options: RegistryOptions,
    node: RegistryNode,
    serve: (request: LeaderRequest) => Promise<LeaderReply<unknown>>,
  ) {
    this.#options = options
    this.#node = node
    this.#serve = serve
  }

  async call<Request extends LeaderRequest>(
    { leaderId }: SchemasTopic,
    request: Request,
    timeoutMs: number,
  ): Promise<LeaderReply<ValueOf<Request>>> {
    const { topic, nodeId } = this.#options
    if (leaderId === null) return unavailable('NO_LEADER', `Partition ${topic}-0 has no leader`)
    const reply = await (leaderId === nodeId ? this.#serve(request) : this.#forward(leaderId, request, timeoutMs))
    return reply as LeaderReply<ValueOf<Request>>
  }

  /** Waits before a retry. Fails at the deadline, and when the node stops. */
  async pause(deadlineMs: number): Promise<Result<void, void>> {
    const { scheduler, metadataChanges } = this.#node
    if (this.#isClosed || scheduler.monotonicMs() >= deadlineMs) return failure(undefined)
    const { count } = metadataChanges
    await metadataChanges.until(() => metadataChanges.count !== count, scheduler, RETRY_BACKOFF_MS)
    return this.#isClosed ? failure(undefined) : success(undefined)
  }

  close(): void {
    this.#isClosed = true
  }

  async #forward(leaderId: number, request: LeaderRequest, timeoutMs: number): Promise<LeaderReply<unknown>> {
    const { peers, scheduler, metadataChanges } = this.#node
    const leader = `broker ${leaderId}, the leader of ${this.#options.topic}-0`
    const replaced = new AbortController()
    let grace: { cancel(): void } | undefined
    const unsubscribe = metadataChanges.subscribe(() => {
      if (this.#node.topic()?.leaderId !== leaderId)
        grace ??= scheduler.after(FORMER_LEADER_GRACE_MS, () => replaced.abort())
    })
    try {
      const reply = await peers.call(leaderId, Buffer.from(JSON.stringify(request)), {
        timeoutMs,
        signal: replaced.signal,
      })
      if (reply !== null) return JSON.parse(reply.toString()) as LeaderReply<unknown>
      return unavailable(
        'FORWARDING_FAILED',
        `The schema registry is not running on ${leader}. Set kavka.schema.registry.enable=true on all brokers`,
      )
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return unavailable(
        'FORWARDING_FAILED',
        `No response from ${leader}: ${error.message}`,
        !(error instanceof NotConnectedError),
      )
    } finally {
      unsubscribe()
      grace?.cancel()
    }
  }
}
