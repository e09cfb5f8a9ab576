/** Drivers in one process on virtual time, with memory stores and a simulated network between them. */
import { assert, seededRandom, silentLogger } from '@kavka/kernel'
import type { NodeId, Offset } from '@kavka/protocol'
import { MemoryKeyValueStore, PERFECT_NETWORK, SimulatedNetwork, VirtualScheduler } from '@kavka/testkit'
import type { Entry, RaftMessage } from '../../raft/messages.ts'
import type { RoleState } from '../../raft/ready.ts'
import type { QuorumStateMachine } from '../driver-contract.ts'
import { QuorumDriver } from '../quorum-driver.ts'
import type { QuorumDriverOptions } from '../driver-options.ts'
import { VoterDirectory } from '../voter-directory.ts'

const WRITE_MS = 2

/** A state machine that records the texts applied to it. Its snapshot is that list. */
export class RememberingState implements QuorumStateMachine {
  texts: string[] = []
  applied = 0
  readonly roles: RoleState[] = []
  snapshotsLoaded = 0
  loadsStarted = 0
  /** While this is set, a load needs another time slice. */
  blocksLoads = false
  /** Each chunk prolongs a snapshot by one time slice. */
  emptyChunks = 0

  onCommitted(entries: readonly Entry[]): void {
    for (const { offset, kind, payload } of entries) {
      assert(offset === this.applied, 'applied once, in order', { offset, applied: this.applied })
      this.applied++
      if (kind === 'data') this.texts.push(Buffer.from(payload).toString())
    }
  }

  *loadSnapshot(bytes: Uint8Array, offset: Offset): Generator<void> {
    this.loadsStarted++
    while (this.blocksLoads) yield
    this.texts = JSON.parse(Buffer.from(bytes).toString()) as string[]
    this.applied = offset
    this.snapshotsLoaded++
  }

  snapshotState(): Uint8Array[] {
    const bytes = Buffer.from(JSON.stringify(this.texts))
    return [...Array.from({ length: this.emptyChunks }, () => new Uint8Array()), bytes]
  }

  onRoleChange(role: RoleState): void {
    this.roles.push(role)
  }
}

export interface DriverNode {
  readonly id: NodeId
  driver: QuorumDriver
  state: RememberingState
  store: MemoryKeyValueStore
  alive: boolean
  readonly fatal: unknown[]
}

/** Appends in the current epoch. Resolves when the entry is committed or its outcome becomes unknown. */
export async function propose(driver: QuorumDriver, text: string) {
  const appended = driver.append(driver.role.epoch, [Buffer.from(text)])
  return appended.ok ? await appended.value.committed : appended
}

export class DriverCluster {
  readonly scheduler = new VirtualScheduler()
  readonly random = seededRandom(7)
  readonly nodes = new Map<number, DriverNode>()
  readonly network: SimulatedNetwork<RaftMessage>
  /** The voters and the state machine of the nodes that start from now on. */
  voterIds: readonly NodeId[]
  createState = (): RememberingState => new RememberingState()
  readonly #options: Omit<QuorumDriverOptions, 'nodeId' | 'voters'>

  constructor({ voterIds, ...options }: Partial<QuorumDriverOptions> & { readonly voterIds: readonly NodeId[] }) {
    this.voterIds = voterIds
    this.#options = { clusterId: 'test-cluster', ...options }
    this.network = new SimulatedNetwork(PERFECT_NETWORK, {
      scheduler: this.scheduler,
      random: this.random,
      deliver: (to, _from, message) => {
        const node = this.nodes.get(to)
        if (node?.alive) node.driver.receive(message)
      },
    })
  }

  async start(...ids: number[]): Promise<void> {
    for (const id of ids) {
      const store = this.nodes.get(id)?.store.reopen() ?? new MemoryKeyValueStore({ writeDelayMs: WRITE_MS }, this)
      const node = this.#createNode(id as NodeId, store)
      this.nodes.set(id, node)
      const started = node.driver.start()
      // The promise may reject while time advances, before it is awaited.
      started.catch(() => {})
      await this.scheduler.advance(3 * WRITE_MS)
      await started
    }
  }

  /**
   * Simulates kill -9. The store keeps completed writes. If `reported`, peers see a broken stream and a refused
   * connection.
   */
  kill(id: number, options: { readonly reported: boolean }): void {
    const node = this.node(id)
    node.alive = false
    node.store.crash()
    if (!options.reported) return
    // Deliver in-flight messages first, since nothing arrives on a real stream after it breaks.
    this.scheduler.after(1, () => {
      for (const other of this.nodes.values()) if (other.alive) other.driver.peerUnreachable(node.id)
    })
  }

  node(id: number): DriverNode {
    const node = this.nodes.get(id)
    assert(node !== undefined, 'no such node', { id })
    return node
  }

  get leader(): DriverNode | null {
    const leaders = [...this.nodes.values()].filter(({ alive, driver }) => alive && driver.state.kind === 'leader')
    return leaders.toSorted((a, b) => b.driver.state.epoch - a.driver.state.epoch)[0] ?? null
  }

  /** Waits until all live nodes follow one leader that has committed in its epoch. Returns the elapsed time. */
  async untilLed(timeoutMs = 10_000): Promise<number> {
    const startMs = this.scheduler.monotonicMs()
    const isLed = (): boolean => {
      const { leader } = this
      if (leader === null) return false
      const { epoch, logEndOffset } = leader.driver.state
      const living = [...this.nodes.values()].filter(({ alive }) => alive)
      return living.every(({ state, driver }) => driver.state.epoch === epoch && state.applied === logEndOffset)
    }
    assert(await this.scheduler.runUntil(isLed, timeoutMs), 'no leader in time')
    return this.scheduler.monotonicMs() - startMs
  }

  #createNode(id: NodeId, store: MemoryKeyValueStore): DriverNode {
    const state = this.createState()
    const fatal: unknown[] = []
    const node: DriverNode = { id, state, store, fatal, alive: true, driver: null as unknown as QuorumDriver }
    node.driver = new QuorumDriver(
      {
        ...this.#options,
        nodeId: id,
        voters: new VoterDirectory(new Map(this.voterIds.map((voter) => [voter, null]))),
      },
      {
        scheduler: this.scheduler,
        random: this.random,
        store,
        // A killed node sends nothing, although its object still exists.
        peers: { send: (to, message) => node.alive && this.network.send(id, to, message) },
        stateMachine: state,
        logger: silentLogger,
        onFatal: (error) => fatal.push(error),
      },
    )
    return node
  }
}
