/** Runs the consumer instances of this node: creates, resumes, expires and hands them over. */
import { randomUUID } from 'node:crypto'
import { ClientClosedError } from '@kavka/client'
import { every } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { Mutex } from 'async-mutex'
import type { ConsumerSlots } from '../requests/consumer-slots.ts'
import type { PeerReply } from '../requests/peer-messages.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { ConsumerInstance } from './consumer-instance.ts'
import type { DeliveryCall, InstanceCall } from './instance-calls.ts'
import { instanceKeyOf, NO_PROGRESS } from './instance-state.ts'
import type { InstanceState, Progress } from './instance-state.ts'
import type { InstanceStore } from './instance-store.ts'

export interface HostDeps extends ProxyDeps {
  readonly store: InstanceStore
  readonly slots: ConsumerSlots
}

interface Hosted {
  readonly key: string
  readonly instance: ConsumerInstance
  readonly freeSlot: () => void
  /** As last stored. */
  state: InstanceState
  /** The last response with records, which can still be reported as lost. */
  lastDelivery?: { readonly ticket: string; readonly settle: (isDelivered: boolean) => void }
}

const TICK_MS = 100
const SWEEP_MS = 30_000
/** A response that has not reached the client within this time counts as lost, and its records are delivered again. */
const DELIVERY_WAIT_MS = 10_000
const HANDOVER_MS = 3_000
const MISDIRECTED: PeerReply = { isMisdirected: true }

export class InstanceHost {
  readonly #deps: HostDeps
  readonly #hosted = new Map<string, Hosted>()
  /** Serializes the creation and resumption of instances. */
  readonly #starts = new Mutex()
  readonly #deliveries = new Map<string, (isDelivered: boolean) => void>()
  #timers: readonly TimerHandle[] = []
  #isClosed = false

  constructor(deps: HostDeps) {
    this.#deps = deps
  }

  /** The instance's current state, or null if it does not exist. Call `store.catchUp` first. */
  stateOf(key: string): InstanceState | null {
    const state = this.#deps.store.states.get(key)
    if (state === undefined) return null
    // The stored time of the last use is renewed only after half of the timeout.
    const isExpired = this.#deps.scheduler.wallMs() - state.usedMs > 2 * this.#deps.options.instanceTimeoutMs
    return isExpired && this.#hosted.get(key)?.state.lease !== state.lease ? null : state
  }

  /** Call `store.catchUp` first. */
  async run(call: InstanceCall, signal: AbortSignal): Promise<PeerReply> {
    const { client, operation } = call
    const key = instanceKeyOf(client.principal.name, call.group, call.instance)
    if (this.#isClosed) return MISDIRECTED
    const current = operation.name === 'create' ? null : this.#current(key)
    const hosted = current ?? (await this.#starts.runExclusive(() => this.#start(key, call)))
    if (hosted === null) return MISDIRECTED
    if (operation.name === 'create') return {}
    if (operation.name === 'delete') return this.#delete(hosted, true).then(() => ({}))
    try {
      const { settle, ...reply } = await hosted.instance.run(operation, client, signal)
      if (settle === undefined) return reply
      hosted.lastDelivery = { ticket: this.#awaitDelivery(settle), settle }
      return { ...reply, ticket: hosted.lastDelivery.ticket }
    } catch (error) {
      if (this.#isClosed || this.#hosted.get(key) !== hosted) return MISDIRECTED
      throw error
    }
  }

  settle({ ticket, isDelivered }: Omit<DeliveryCall, 'kind'>): void {
    const settle =
      this.#deliveries.get(ticket) ??
      this.#hosted.values().find(({ lastDelivery }) => lastDelivery?.ticket === ticket)?.lastDelivery?.settle
    settle?.(isDelivered)
  }

  /** Stores the exact positions, so that a restart of this node repeats no records. */
  async close(): Promise<void> {
    this.#isClosed = true
    for (const timer of this.#timers) timer.cancel()
    const all = [...this.#hosted.values()]
    const handovers = all.map(async (hosted) => this.#save(hosted, await hosted.instance.handOver(), null))
    await new Promise((resolve) => {
      const timer = this.#deps.scheduler.after(HANDOVER_MS, () => resolve(null))
      void Promise.allSettled(handovers).then(() => resolve(timer.cancel()))
    })
    for (const settle of this.#deliveries.values()) settle(false)
    for (const hosted of all) this.#drop(hosted)
  }

  /** Null if the instance does not run here. */
  #current(key: string): Hosted | null {
    const hosted = this.#hosted.get(key)
    return hosted !== undefined && this.#deps.store.states.get(key)?.lease === hosted.state.lease ? hosted : null
  }

  /** Creates or resumes the instance. Returns null if another node runs it. */
  async #start(key: string, call: InstanceCall): Promise<Hosted | null> {
    const { store, options, counts } = this.#deps
    const { operation, skipped } = call
    await store.catchUp()
    const state = this.stateOf(key)
    if (operation.name === 'create' && state === null) {
      const { settings, memberName } = operation
      return this.#host(key, call, { settings, memberName, progress: NO_PROGRESS })
    }
    if (state === null) throw instanceNotFound(call)
    // The same member name means that the first attempt of this call succeeded.
    if (operation.name === 'create' && operation.memberName !== state.memberName)
      throw new RestError(RestCode.INSTANCE_EXISTS, `Consumer instance ${call.instance} already exists`)
    const { nodeId } = state
    const isElsewhere = nodeId !== null && nodeId !== options.nodeId && !skipped.includes(nodeId)
    if (isElsewhere && this.#deps.liveBrokers().includes(nodeId)) return null
    const current = this.#current(key)
    if (current !== null) return current
    const resumed = await this.#host(key, call, state)
    counts.takeovers++
    this.#deps.logger.info(
      { group: call.group, instance: call.instance, previousNodeId: nodeId },
      `Resumed REST Proxy consumer instance ${call.instance} of group ${call.group}`,
    )
    return resumed
  }

  async #host(
    key: string,
    { client, group }: InstanceCall,
    { settings, memberName, progress }: Pick<InstanceState, 'settings' | 'memberName' | 'progress'>,
  ): Promise<Hosted | null> {
    const { store, slots, scheduler, options } = this.#deps
    const stale = this.#hosted.get(key)
    if (stale !== undefined) this.#drop(stale)
    const freeSlot = slots.take(client.principal.name, 'consumer')
    const { nodeId } = options
    const state = { settings, memberName, progress, nodeId, lease: randomUUID(), usedMs: scheduler.wallMs() }
    try {
      await store.put(key, state)
      await store.catchUp()
      if (this.#isClosed) throw new ClientClosedError()
      const save = (next: Progress): Promise<void> => this.#save(hosted, next, nodeId)
      const instance = new ConsumerInstance({ client, group, memberName, settings }, progress, { ...this.#deps, save })
      const hosted: Hosted = { key, state, freeSlot, instance }
      this.#hosted.set(key, hosted)
    } catch (error) {
      freeSlot()
      throw error
    }
    if (this.#timers.length === 0)
      this.#timers = [every(scheduler, TICK_MS, () => this.#tick()), every(scheduler, SWEEP_MS, () => this.#sweep())]
    return this.#current(key)
  }

  async #save(hosted: Hosted, progress: Progress, nodeId: number | null): Promise<void> {
    const { store, scheduler, options } = this.#deps
    const { state, key } = hosted
    const usedMs = scheduler.wallMs()
    const isRecent = usedMs - state.usedMs < options.instanceTimeoutMs / 2
    if (isRecent && nodeId === state.nodeId && JSON.stringify(progress) === JSON.stringify(state.progress)) return
    await store.catchUp()
    if (this.#current(key) !== hosted) {
      this.#drop(hosted)
      throw new ClientClosedError()
    }
    const next = { ...state, progress, nodeId, usedMs }
    await store.put(key, next)
    hosted.state = next
  }

  /** The coordinator expires a member that could not leave. */
  async #delete(hosted: Hosted, isConfirmed: boolean): Promise<void> {
    await hosted.instance.close(isConfirmed).catch(() => {})
    try {
      await this.#deps.store.catchUp()
      if (this.#current(hosted.key) === hosted) await this.#deps.store.put(hosted.key, null)
    } finally {
      this.#drop(hosted)
    }
  }

  #drop(hosted: Hosted): void {
    if (this.#hosted.get(hosted.key) !== hosted) return
    this.#hosted.delete(hosted.key)
    hosted.instance.abort()
    hosted.freeSlot()
  }

  #awaitDelivery(settle: (isDelivered: boolean) => void): string {
    const ticket = randomUUID()
    const finish = (isDelivered: boolean): void => {
      timer.cancel()
      this.#deliveries.delete(ticket)
      settle(isDelivered)
    }
    const timer = this.#deps.scheduler.after(DELIVERY_WAIT_MS, () => finish(false))
    this.#deliveries.set(ticket, finish)
    return ticket
  }

  #tick(): void {
    for (const hosted of this.#hosted.values()) {
      if (hosted.instance.idleMs < this.#deps.options.instanceTimeoutMs) hosted.instance.tick()
      else this.#delete(hosted, false).catch(() => {})
    }
  }

  /** Drops the instances that have moved away, and deletes those that expired while no node ran them. */
  #sweep(): void {
    const { store } = this.#deps
    const sweep = async (): Promise<void> => {
      await store.catchUp()
      for (const hosted of this.#hosted.values()) if (this.#current(hosted.key) === null) this.#drop(hosted)
      const expired = [...store.states.keys()].filter((key) => this.stateOf(key) === null)
      await Promise.all(expired.map((key) => store.put(key, null)))
    }
    // The next sweep retries.
    this.#starts.runExclusive(sweep).catch(() => {})
  }
}

export function instanceNotFound({ instance, group }: Pick<InstanceCall, 'instance' | 'group'>): RestError {
  return new RestError(
    RestCode.INSTANCE_NOT_FOUND,
    `Consumer instance ${instance} not found in group ${group}. It was deleted, expired, or belongs to another user; create it again`,
  )
}
