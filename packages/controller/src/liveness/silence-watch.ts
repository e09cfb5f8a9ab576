/**
 * One node's view of which nodes are silent. A node that misses a ping is probed. The kernel of a live host answers a
 * probe even if the process is stalled, so a node whose host answers no probe counts as silent at once. Any other node
 * may only be busy, and counts as silent after `unresponsiveMs`.
 */
import { sleep } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { HostProbe, ProbeAddress } from '../ports.ts'
import { areSameVoters } from './messages.ts'
import type { LostBroker, Ping } from './messages.ts'
import { OVERDUE_MS, PING_INTERVAL_MS, PROBE_DELAYS_MS } from './timing.ts'

/** The pause before a broker's addresses are tested again after none of them answered. */
const RETEST_MS = 30_000
const COUNT_STEP_MS = 200

export interface SilenceWatchDependencies {
  readonly scheduler: Scheduler
  readonly probe: HostProbe
  /** Undefined if the node is not a voter. */
  voterAddress(nodeId: NodeId): ProbeAddress | undefined
  /** Empty while this node does not know that registration. */
  brokerAddresses(brokerId: NodeId, brokerEpoch: number): readonly ProbeAddress[]
  hasStream(nodeId: NodeId): boolean
  onSilent(nodeId: NodeId, addresses: readonly ProbeAddress[]): void
  onUnresponsive(): void
}

interface Peer {
  heardMs: number
  /** Replaced by every message, which invalidates the probes in flight. */
  overdue: TimerHandle | null
  countdown: TimerHandle | null
  lastPing: Ping | null
  /**
   * The addresses that answered while the broker was running. A firewall may drop this node's probes of any other
   * address, and a stalled broker would then appear silent.
   */
  tested: { readonly brokerEpoch: number; readonly atMs: number; addresses: readonly ProbeAddress[] } | null
}

export class SilenceWatch {
  readonly #unresponsiveMs: number
  readonly #deps: SilenceWatchDependencies
  /** Bounded by the number of node IDs that are admitted to this cluster. */
  readonly #peers = new Map<NodeId, Peer>()
  readonly #silent = new Map<NodeId, Peer>()

  constructor(options: { readonly unresponsiveMs: number }, dependencies: SilenceWatchDependencies) {
    this.#unresponsiveMs = options.unresponsiveMs
    this.#deps = dependencies
  }

  /** Call for every message from the node. `ping` is null for other messages. */
  heard(nodeId: NodeId, ping: Ping | null): void {
    const { scheduler } = this.#deps
    let peer = this.#peers.get(nodeId)
    if (peer === undefined)
      this.#peers.set(nodeId, (peer = { heardMs: 0, overdue: null, countdown: null, lastPing: null, tested: null }))
    peer.heardMs = scheduler.monotonicMs()
    peer.overdue?.cancel()
    peer.countdown?.cancel()
    peer.overdue = scheduler.after(OVERDUE_MS, () => {
      void this.#probe(nodeId, peer)
      this.#countDown(nodeId, peer, this.#unresponsiveMs - OVERDUE_MS)
    })
    this.#silent.delete(nodeId)
    if (ping === null) return
    peer.lastPing = ping
    if (ping.brokerEpoch >= 0 && this.#deps.voterAddress(nodeId) === undefined) this.#test(nodeId, peer, ping)
  }

  /** The silent nodes that were last heard less than `withinMs` ago. */
  silentNodes(withinMs: number): NodeId[] {
    const sinceMs = this.#deps.scheduler.monotonicMs() - withinMs
    return [...this.#silent].filter(([, { heardMs }]) => heardMs > sinceMs).map(([nodeId]) => nodeId)
  }

  /** The recently silent brokers that observe a lease with these voters. */
  lostBrokers(voters: readonly NodeId[], withinMs: number): LostBroker[] {
    const nowMs = this.#deps.scheduler.monotonicMs()
    return this.silentNodes(withinMs).flatMap((brokerId) => {
      const { heardMs, lastPing } = this.#silent.get(brokerId)!
      if (lastPing === null || lastPing.brokerEpoch < 0 || !areSameVoters(lastPing.voters, voters)) return []
      return { brokerId, brokerEpoch: lastPing.brokerEpoch, silentMs: Math.floor(nowMs - heardMs) }
    })
  }

  /** Whether the node has missed a ping. False for a node that never sent one. */
  isOverdue(nodeId: NodeId): boolean {
    const peer = this.#peers.get(nodeId)
    return peer !== undefined && this.#deps.scheduler.monotonicMs() - peer.heardMs >= OVERDUE_MS
  }

  stop(): void {
    for (const peer of this.#peers.values()) {
      peer.overdue?.cancel()
      peer.countdown?.cancel()
      peer.overdue = null
    }
    this.#silent.clear()
  }

  /** Counts in limited steps, because a pause of this process says nothing about the peer. */
  #countDown(nodeId: NodeId, peer: Peer, leftMs: number): void {
    const { scheduler } = this.#deps
    const startMs = scheduler.monotonicMs()
    peer.countdown = scheduler.after(Math.min(COUNT_STEP_MS, Math.max(1, leftMs)), () => {
      const nowMs = scheduler.monotonicMs()
      // The last step only lets the event loop read pending pings. Timers can fire slightly early.
      if (leftMs > 0 || nowMs - peer.heardMs < this.#unresponsiveMs)
        return this.#countDown(nodeId, peer, leftMs - Math.min(PING_INTERVAL_MS, nowMs - startMs))
      this.#silent.set(nodeId, peer)
      this.#deps.onUnresponsive()
    })
  }

  /** Runs once per silence, so the probes cannot fill the accept backlog of a stalled process. */
  async #probe(nodeId: NodeId, peer: Peer): Promise<void> {
    const { scheduler, probe } = this.#deps
    const { overdue } = peer
    const addresses = this.#addressesOf(nodeId, peer)
    if (addresses.length === 0) return
    let mayBeUp = false
    const isSettled = (): boolean => mayBeUp || peer.overdue !== overdue
    const knock = async (delayMs: number, address: ProbeAddress): Promise<void> => {
      // Even the first probe waits for a timer, so that a node that was itself stalled reads pending pings first.
      await sleep(scheduler, delayMs)
      if (isSettled()) return
      const state = await probe.probeHost(address)
      // A host refuses connections only after the process has closed its streams, so this refusal is a firewall's.
      const isFirewall = state === 'refused' && this.#deps.hasStream(nodeId)
      if (state !== 'silent' && !isFirewall) mayBeUp = true
    }
    await Promise.all(PROBE_DELAYS_MS.flatMap((delayMs) => addresses.map((address) => knock(delayMs, address))))
    if (isSettled()) return
    this.#silent.set(nodeId, peer)
    this.#deps.onSilent(nodeId, addresses)
  }

  #addressesOf(nodeId: NodeId, { tested, lastPing }: Peer): readonly ProbeAddress[] {
    const ofVoter = this.#deps.voterAddress(nodeId)
    if (ofVoter !== undefined) return [ofVoter]
    return tested !== null && tested.brokerEpoch === lastPing?.brokerEpoch ? tested.addresses : []
  }

  #test(brokerId: NodeId, peer: Peer, { brokerEpoch }: Ping): void {
    const before = peer.tested
    if (before?.brokerEpoch === brokerEpoch && (before.addresses.length > 0 || peer.heardMs - before.atMs < RETEST_MS))
      return
    const addresses = this.#deps.brokerAddresses(brokerId, brokerEpoch)
    if (addresses.length === 0) return
    const tested: Peer['tested'] = { brokerEpoch, atMs: peer.heardMs, addresses: [] }
    peer.tested = tested
    for (const address of addresses) {
      void this.#deps.probe.probeHost(address).then((result) => {
        if (result === 'up') tested.addresses = [...tested.addresses, address]
      })
    }
  }
}
