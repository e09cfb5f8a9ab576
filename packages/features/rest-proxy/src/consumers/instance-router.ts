/** Sends a request to the node that runs its consumer instance, and picks a node for an instance that has none. */
import { hash } from 'node:crypto'
import { ClientError } from '@kavka/client'
import { HttpError } from '@kavka/http'
import type { ServiceContext } from '@kavka/http'
import { sleep } from '@kavka/kernel'
import { callPeer } from '../requests/peer-messages.ts'
import type { PeerReply } from '../requests/peer-messages.ts'
import { authorize, clientOf } from '../requests/proxy-node.ts'
import { WAIT_MS_MAX } from '../requests/request-fields.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { JOIN_WAIT_MS } from './consumer-instance.ts'
import type { DeliveryCall, InstanceCall, Operation } from './instance-calls.ts'
import { instanceNotFound } from './instance-host.ts'
import type { HostDeps, InstanceHost } from './instance-host.ts'
import { instanceKeyOf } from './instance-state.ts'

/** Longer than the default `broker.session.timeout.ms`, after which an unreachable broker is fenced. */
const FAILOVER_WAIT_MS = 20_000
const RETRY_MS = 100
const CALL_TIMEOUT_MS = JOIN_WAIT_MS + WAIT_MS_MAX + 10_000
const LIVENESS_CHECK_MS = 500

export class InstanceRouter {
  readonly #host: InstanceHost
  readonly #deps: HostDeps

  constructor(host: InstanceHost, deps: HostDeps) {
    this.#host = host
    this.#deps = deps
  }

  async send(context: ServiceContext, instance: string, operation: Operation): Promise<PeerReply> {
    const { scheduler, store } = this.#deps
    const client = clientOf(context)
    const group = context.params['group']!
    authorize(this.#deps, client, 'Read', 'Group', group)
    const key = instanceKeyOf(client.principal.name, group, instance)
    const skipped: number[] = []
    let refusal = new HttpError(503, 'BROKER_NOT_AVAILABLE', 'No node can run the consumer instance now; retry')
    for (let deadlineMs = Infinity; scheduler.monotonicMs() < deadlineMs;) {
      context.signal.throwIfAborted()
      await store.catchUp()
      const state = this.#host.stateOf(key)
      if (state === null && operation.name !== 'create') throw instanceNotFound({ instance, group })
      const target = this.#targetOf(key, state?.nodeId ?? null, skipped)
      if (target === undefined) throw refusal
      const reply = await this.#call(target, { kind: 'instance', client, group, instance, operation, skipped }, context)
      if (reply instanceof HttpError) refusal = reply
      if (reply === null || reply instanceof HttpError) skipped.push(target)
      else if (reply.isMisdirected !== true) return this.#reportDelivery(target, reply, context)
      else await sleep(scheduler, RETRY_MS)
      deadlineMs = Math.min(deadlineMs, scheduler.monotonicMs() + FAILOVER_WAIT_MS)
    }
    throw new RestError(RestCode.UNAVAILABLE, `The node that runs consumer instance ${instance} is unreachable; retry`)
  }

  /** Rendezvous hashing lets all nodes pick the same node, which then serializes concurrent requests. */
  #targetOf(key: string, current: number | null, skipped: readonly number[]): number | undefined {
    const candidates = this.#deps.liveBrokers().filter((id) => !skipped.includes(id))
    if (current !== null && candidates.includes(current)) return current
    const rank = (id: number): string => hash('sha256', `${id} ${key}`)
    return candidates.toSorted((one, other) => (rank(one) < rank(other) ? -1 : 1))[0]
  }

  /** Resolves with null if the node runs no REST Proxy, and with the error of a node that is at its limit. */
  async #call(target: number, call: InstanceCall, { signal }: ServiceContext): Promise<PeerReply | HttpError | null> {
    const isLocal = target === this.#deps.options.nodeId
    try {
      return await (isLocal ? this.#host.run(call, signal) : this.#forward(target, call, signal))
    } catch (error) {
      // A short lack of memory is no reason to move the instance to another node.
      if (error instanceof RestError && error.errorCode === RestCode.NO_READ_MEMORY) throw error
      if (error instanceof HttpError && error.status === 429) return error
      if (!isLocal && error instanceof ClientError) return { isMisdirected: true }
      throw error
    }
  }

  /** Gives up as soon as the target is fenced, because a host that has lost power closes no connection. */
  async #forward(target: number, call: InstanceCall, signal: AbortSignal): Promise<PeerReply | null> {
    const fenced = new AbortController()
    const check = (): void => {
      if (this.#deps.liveBrokers().includes(target)) timer = this.#deps.scheduler.after(LIVENESS_CHECK_MS, check)
      else fenced.abort()
    }
    let timer = this.#deps.scheduler.after(LIVENESS_CHECK_MS, check)
    try {
      const options = { timeoutMs: CALL_TIMEOUT_MS, signal: AbortSignal.any([signal, fenced.signal]) }
      return await callPeer(this.#deps, target, call, options)
    } finally {
      timer.cancel()
    }
  }

  /** Without this report, the records of a poll would be lost if this node or the client's connection failed now. */
  #reportDelivery(target: number, reply: PeerReply, { request }: ServiceContext): PeerReply {
    const { ticket } = reply
    if (ticket === undefined) return reply
    const send = (isDelivered: boolean): void => {
      const call: DeliveryCall = { kind: 'delivery', ticket, isDelivered }
      if (target === this.#deps.options.nodeId) this.#host.settle(call)
      else callPeer(this.#deps, target, call, { timeoutMs: 5_000 }).catch(() => {})
    }
    // An earlier release returns records for HEAD too.
    const report = (): void => send(request.isAnswered() && request.method !== 'HEAD')
    request.onReset?.(() => send(false))
    if (request.signal.aborted) report()
    else request.signal.addEventListener('abort', report)
    return reply
  }
}
