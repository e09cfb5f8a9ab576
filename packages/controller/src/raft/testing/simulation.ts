/**
 * Simulates a quorum for one seed. It injects faults and checks all invariants after each event, then heals the faults
 * and checks progress.
 */
import { assert, seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import type { NodeId, Uuid } from '@kavka/protocol'
import { PERFECT_NETWORK, SimulatedNetwork, VirtualScheduler } from '@kavka/testkit'
import { describeMessage } from './describe.ts'
import type { RaftMessage } from '../messages.ts'
import { RAFT_DEFAULTS } from '../options.ts'
import { VoterSet } from '../quorum.ts'
import { Oracle } from './invariants.ts'
import { SimulatedNode } from './simulated-node.ts'
import { drawSwarmOptions } from './swarm.ts'
import type { SwarmOptions } from './swarm.ts'
import { VoterChanger } from './voter-changer.ts'

export interface SimulationResult {
  readonly events: number
  readonly virtualMs: number
  readonly committed: number
  readonly leaders: number
  readonly messages: number
  readonly voterChanges: number
}

/** Ten election timeouts with jitter, plus time to finish interrupted downloads. */
const CALM_MS = 30_000
/** Longer than a fetch timeout and an election. */
const SETTLE_MS = 6_000

export class Simulation {
  readonly options: SwarmOptions
  readonly scheduler = new VirtualScheduler()
  readonly #random: Random
  readonly #network: SimulatedNetwork<RaftMessage>
  readonly #nodes = new Map<NodeId, SimulatedNode>()
  readonly #voterIds: readonly NodeId[]
  readonly #oracle: Oracle
  readonly #changer: VoterChanger
  readonly #trace: ((line: string) => void) | null
  #storming = true
  #proposals = 0
  #events = 0

  constructor(seed: number, trace: ((line: string) => void) | null = null) {
    this.#random = seededRandom(seed)
    this.#trace = trace
    const options = drawSwarmOptions(this.#random)
    this.options = options
    this.#voterIds = Array.from({ length: options.voterCount }, (_, i) => (i + 1) as NodeId)
    this.#network = new SimulatedNetwork(options.network, {
      scheduler: this.scheduler,
      random: this.#random,
      deliver: (to, _from, message) => this.#deliver(to as NodeId, message),
    })
    for (let id = 1; id <= options.voterCount + options.observerCount; id++) this.#addNode(id as NodeId)
    this.#oracle = new Oracle(this.#nodes, this.#voterIds)
    this.#changer = new VoterChanger(this.#nodes, this.#oracle.voters, this.#random)
  }

  get #isDynamic(): boolean {
    return this.options.changeEveryMs !== Infinity
  }

  run(): SimulationResult {
    const { options } = this
    for (const node of this.#nodes.values()) this.#after(this.#random.unit() * 200, () => node.start())
    this.#scheduleStorm()
    this.#keepClockGoing()
    while (this.scheduler.monotonicMs() < options.stormMs) this.#runOne()
    const core = this.#heal()
    this.#checkProgress(core)
    if (this.#isDynamic) this.#checkSettled(core)
    return {
      events: this.#events,
      virtualMs: this.scheduler.monotonicMs(),
      committed: this.#oracle.committedCount,
      leaders: this.#oracle.leaderCount,
      messages: this.#network.counts.sent,
      voterChanges: this.#oracle.voters.changeCount,
    }
  }

  #runOne(): void {
    const ran = this.scheduler.runNextSync()
    assert(ran, 'the clock of the simulation stopped')
    this.#events++
  }

  /** Keeps the clock advancing for a single-node quorum, which has no timers. */
  #keepClockGoing(): void {
    this.#after(100, () => this.#keepClockGoing())
  }

  #addNode(id: NodeId): void {
    const { options } = this
    const raft = {
      ...RAFT_DEFAULTS,
      nodeId: id,
      clusterId: 'simulated',
      directoryId: `disk-${id}-0` as Uuid,
      voters: new VoterSet(this.#isDynamic && !this.#voterIds.includes(id) ? [] : this.#voterIds),
      // This stands in for discovery, which finds every running controller.
      contacts: () => (this.#isDynamic ? [...this.#nodes.keys()] : []),
      fetchBytesMax: options.fetchBytesMax,
      snapshotPieceBytesMax: options.snapshotPieceBytesMax,
      logRetainedBytes: options.logRetainedBytes,
    }
    const { snapshotEveryEntries, snapshotPaddingBytes, writeMsMax } = options
    this.#nodes.set(
      id,
      new SimulatedNode(
        { raft, writeMsMin: writeMsMax / 10, writeMsMax, snapshotEveryEntries, snapshotPaddingBytes },
        {
          scheduler: this.scheduler,
          random: this.#random,
          send: (message) => this.#send(message),
          observe: (node) => this.#oracle.check(node),
        },
      ),
    )
  }

  #send(message: RaftMessage): void {
    this.#oracle.checkSent(message)
    this.#note(() => `send ${describeMessage(message)}`)
    this.#network.send(message.from, message.to, message)
  }

  #deliver(to: NodeId, message: RaftMessage): void {
    this.#note(() => `recv ${describeMessage(message)}`)
    this.#nodes.get(to)!.receive(message)
  }

  #scheduleStorm(): void {
    const { options } = this
    this.#repeat(options.proposalEveryMs, () => this.#proposeOnRandomNode())
    this.#repeat(options.crashEveryMs, () => this.#crashRandomNode())
    this.#repeat(options.partitionEveryMs, () => this.#repartition())
    this.#repeat(options.pauseEveryMs, () => this.#pauseRandomNode())
    this.#repeat(options.resignEveryMs, () => this.#randomNode().resign())
    this.#repeat(options.falseReportEveryMs, () => this.#randomNode().peerUnreachable(this.#randomNode().id))
    this.#repeat(options.changeEveryMs, () => this.#changer.change(this.#randomNode()))
    if (this.#isDynamic) this.#repeat(options.diskLossEveryMs, () => this.#loseDisk(this.#randomNode()))
  }

  #loseDisk(node: SimulatedNode): void {
    if (!this.#changer.mayLoseDisk(node)) return
    this.#note(() => `lose disk ${node.id}`)
    if (node.core !== null) node.crash()
    node.replaceDisk()
    this.#after(this.#random.unit() * this.options.downMsMax, () => this.#restart(node))
  }

  /** Repeats the action at random intervals with the given mean during the fault phase. */
  #repeat(meanMs: number, action: () => void): void {
    if (meanMs === Infinity) return
    this.#after(-Math.log(1 - this.#random.unit()) * meanMs, () => {
      if (!this.#storming) return
      action()
      this.#repeat(meanMs, action)
    })
  }

  #proposeOnRandomNode(): void {
    const text = `p${this.#proposals++}`
    for (const node of this.#nodes.values()) node.propose(Uint8Array.from(text, (character) => character.charCodeAt(0)))
  }

  #crashRandomNode(): void {
    const node = this.#randomNode()
    if (node.core === null) return
    this.#note(() => `crash ${node.id}`)
    node.crash()
    const downMs = this.#random.unit() * this.options.downMsMax
    this.#after(downMs, () => this.#restart(node))
    if (!this.options.reportsCrashes) return
    for (const other of this.#nodes.values()) {
      if (other === node) continue
      this.#after(this.#random.unit() * 5, () => {
        if (node.core === null) other.peerUnreachable(node.id)
      })
    }
  }

  #restart(node: SimulatedNode): void {
    if (node.core !== null) return
    this.#note(() => `start ${node.id}`)
    node.start()
    for (const other of this.#nodes.values()) {
      if (other !== node) this.#after(this.#random.unit() * 5, () => other.peerReachable(node.id))
    }
  }

  #pauseRandomNode(): void {
    const node = this.#randomNode()
    this.#note(() => `pause ${node.id}`)
    node.pause()
    this.#after(this.#random.unit() * 5000, () => node.resume())
  }

  #repartition(): void {
    const ids = [...this.#nodes.keys()]
    const kind = this.#random.below(4)
    this.#note(() => `partition kind ${kind}`)
    if (kind === 0) this.#network.heal()
    else if (kind === 1) this.#network.partition(ids, this.#randomGroups(ids))
    else if (kind === 2) {
      const alone = this.#randomNode().id
      this.#network.partition(ids, [ids.filter((id) => id !== alone)])
    } else this.#network.block(this.#randomNode().id, this.#randomNode().id)
  }

  #randomGroups(ids: readonly NodeId[]): NodeId[][] {
    const groups: NodeId[][] = [[], []]
    for (const id of ids) groups[this.#random.below(2)]!.push(id)
    return groups
  }

  /** Heals all nodes, or only a majority. Returns the nodes that must make progress. */
  #heal(): readonly SimulatedNode[] {
    this.#storming = false
    this.#network.setFaults(PERFECT_NETWORK)
    const majority = Math.floor(this.#voterIds.length / 2) + 1
    const offset = this.#random.below(this.#voterIds.length)
    const ids = [...this.#nodes.keys()]
    const core = this.options.healsAll
      ? ids
      : this.#isDynamic
        ? ids.filter((id) => id !== offset + 1 || !this.#changer.canSpare(this.#nodes.get(id)!))
        : Array.from({ length: majority }, (_, i) => this.#voterIds[(offset + i) % this.#voterIds.length]!)
    this.#note(() => `heal ${core.join(' ')}`)
    this.#network.partition(ids, [core])
    for (const id of core) this.#nodes.get(id)!.healDisk()
    for (const id of core) this.#nodes.get(id)!.resume()
    for (const id of core) this.#restart(this.#nodes.get(id)!)
    return core.map((id) => this.#nodes.get(id)!)
  }

  /** L1, L4: a connected majority elects a leader, commits, and applies the same entries. */
  #checkProgress(core: readonly SimulatedNode[]): void {
    const endMs = this.scheduler.monotonicMs() + CALM_MS
    const last = `last${this.#proposals}`
    let proposedMs = 0
    const done = (): boolean => this.#oracle.isCommitted(`data:${last}`) && this.#agree(core)
    for (;;) {
      const nowMs = this.scheduler.monotonicMs()
      // A proposal can be lost in a leader change, so repeat it until it commits.
      if (nowMs - proposedMs > 500) {
        proposedMs = nowMs
        if (!this.#oracle.isCommitted(`data:${last}`)) {
          for (const node of core) node.propose(Uint8Array.from(last, (character) => character.charCodeAt(0)))
        }
        if (done()) return
      }
      assert(nowMs < endMs, 'L1 no progress in a connected majority', {
        roles: core.map((node) => `${node.id}:${JSON.stringify(node.core?.role)}@${node.state.applied}`).join(' '),
      })
      this.#runOne()
    }
  }

  /** L3: the voter set is settled. R14: the removed voters keep running and cause no election. */
  #checkSettled(core: readonly SimulatedNode[]): void {
    const runFor = (ms: number): number => {
      const endMs = this.scheduler.monotonicMs() + ms
      while (this.scheduler.monotonicMs() < endMs) this.#runOne()
      return Math.max(...core.map((node) => node.core!.role.epoch))
    }
    // A leader that has removed itself still has to resign, and paused nodes may have sent old messages.
    const epoch = runFor(SETTLE_MS)
    for (const node of core) this.#oracle.voters.checkSettled(node)
    assert(runFor(SETTLE_MS) === epoch, 'R14 removed voters do not raise the epoch', { epoch })
  }

  #agree(core: readonly SimulatedNode[]): boolean {
    const leaders = new Set(core.map((node) => node.core?.role.leaderId))
    const applied = new Set(core.map((node) => node.state.applied))
    return (
      leaders.size === 1 &&
      !leaders.has(null) &&
      applied.size === 1 &&
      applied.has(this.#oracle.committedCount as never)
    )
  }

  #randomNode(): SimulatedNode {
    return this.#nodes.get((1 + this.#random.below(this.#nodes.size)) as NodeId)!
  }

  #after(delayMs: number, action: () => void): void {
    this.scheduler.after(delayMs, action)
  }

  #note(line: () => string): void {
    if (this.#trace !== null) this.#trace(`${this.scheduler.monotonicMs().toFixed(2).padStart(10)} ${line()}`)
  }
}
