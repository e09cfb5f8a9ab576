/**
 * Simulates three brokers, a model controller and a client from one seed. It injects faults and crashes that lose
 * unsynced bytes, and checks the invariants after every event.
 */
import { seededRandom } from '@kavka/kernel'
import type { Random, Scheduler } from '@kavka/kernel'
import type { ControllerChannel, ControllerReply } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { topicDefaults } from '@kavka/testkit'
import { Invariants, topicPartition } from './invariants.ts'
import { ModelClient, PARTITIONS } from './model-client.ts'
import { ModelController } from './model-controller.ts'
import { SimulatedBroker } from './simulated-broker.ts'
import { isIntact, SimulatedDisk, WITHOUT_CACHES } from './simulated-disk.ts'
import { SimulatedStreams } from './simulated-transport.ts'

/** A few batches, so that a follower has a backlog of many frames after a fault. */
const SMALL_FRAME_BYTES = 300

/** The fault types that a seed enables. */
interface Mix {
  readonly crashes: boolean
  readonly cuts: boolean
  readonly controllerCuts: boolean
  readonly fencing: boolean
  readonly moves: boolean
  readonly slowDisks: boolean
  readonly slowReads: boolean
  readonly fullStreams: boolean
  readonly rot: boolean
}

const BROKERS = [1, 2, 3].map(nodeId)
const MIN_ISR = 2
const LAG_MS_MAX = 1500
const HEAL_MS = 30_000

export interface SimulationReport {
  readonly acked: number
  readonly judged: Readonly<Record<string, number>>
  readonly crashes: number
  readonly rots: number
  readonly elections: number
}

export class SimulatedCluster {
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #mix: Mix
  readonly #frameBytesMax: number
  readonly #controller: ModelController
  readonly #streams: SimulatedStreams
  readonly #invariants: Invariants
  readonly #brokers = new Map<NodeId, SimulatedBroker>()
  readonly #disks: readonly SimulatedDisk[]
  /** The brokers that are opening their logs. */
  readonly #starting = new Set<NodeId>()
  readonly #controllerCut = new Set<NodeId>()
  readonly #client: ModelClient
  #crashes = 0
  #rots = 0
  #faultsOn = true
  #isRunning = false
  #failure: unknown = null

  constructor(seed: number, { scheduler }: { readonly scheduler: Scheduler }) {
    this.#scheduler = scheduler
    this.#random = seededRandom(seed)
    this.#frameBytesMax = seed % 3 === 0 ? SMALL_FRAME_BYTES : 2 ** 20
    this.#mix = this.#chooseMix()
    this.#controller = new ModelController(BROKERS, [BROKERS, [BROKERS[1]!, BROKERS[2]!, BROKERS[0]!]])
    this.#streams = new SimulatedStreams(
      { delayMsMax: 2, fullProbability: this.#mix.fullStreams ? 0.1 : 0, noticeMsMax: this.#mix.cuts ? 800 : 5 },
      { scheduler, random: this.#random },
    )
    const syncDelayMs = () => this.#random.unit() * (this.#mix.slowDisks ? 60 : 2)
    const reads = this.#mix.slowReads ? { readDelayMs: () => this.#random.unit() * 0.2 } : {}
    this.#disks = BROKERS.map(() => new SimulatedDisk({ syncDelayMs, ...reads }, { scheduler }))
    this.#invariants = new Invariants(
      { partitionCount: PARTITIONS, minIsr: MIN_ISR },
      { controller: this.#controller, brokers: () => this.#brokers.values(), disks: this.#disks },
    )
    this.#client = new ModelClient({
      random: this.#random,
      invariants: this.#invariants,
      brokerOf: (id) => this.#brokers.get(id),
      guard: (step) => this.#guard(step),
      failed: (cause) => {
        this.#failure ??= cause
      },
    })
    this.#controller.onChange = () => this.#broadcast()
    for (const id of BROKERS) this.#start(id, () => this.#controller.brokerEpoch(id))
  }

  /** Throws the first invariant violation. */
  check(): void {
    if (this.#failure !== null) throw this.#failure
  }

  /** Starts the client and the fault injection. */
  run(): void {
    this.#isRunning = true
    this.#repeat(25, () => this.#client.step(BROKERS, this.#faultsOn ? 'read-and-write' : 'read'))
    this.#repeat(250, () => this.#faultStep())
  }

  /** Ends all faults. The cluster must recover within `HEAL_MS`. */
  heal(): void {
    this.#faultsOn = false
    this.#streams.heal()
    this.#controllerCut.clear()
    for (const id of BROKERS) if (!this.#brokers.has(id)) this.#restart(id)
    for (const id of BROKERS) this.#scheduler.after(100, () => this.#guard(() => this.#controller.unfence(id)))
    this.#broadcast()
  }

  report(): SimulationReport {
    const elections = this.#controller.partition(0).leaderEpoch + this.#controller.partition(1).leaderEpoch
    return {
      acked: this.#invariants.ackedCount,
      judged: this.#invariants.judged,
      crashes: this.#crashes,
      rots: this.#rots,
      elections,
    }
  }

  /** Stops sending requests. In-flight requests can complete. */
  quiesce(): void {
    this.#isRunning = false
  }

  /** Checks liveness and that no acknowledged record was lost. */
  checkHealed(): void {
    this.#invariants.checkAll()
    this.#invariants.nothingAckedIsLost()
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const { isr, leader } = this.#controller.partition(partition)
      this.#invariants.expect('Liveness', isr.length === BROKERS.length && leader !== null, {
        partition,
        isr: isr.join(),
      })
      const views = [...this.#brokers.values()].map(({ manager }) => manager.partition(topicPartition(partition))!)
      const state = views.map((view) => `${view.log.logEndOffset}/${view.highWatermark}`)
      this.#invariants.expect('Liveness', new Set(state).size === 1, { partition, logs: state.join(' ') })
      const [first] = views
      this.#invariants.expect('Liveness', first!.highWatermark === first!.log.logEndOffset, { partition })
    }
    this.#client.checkAnswered()
  }

  static get healMs(): number {
    return HEAL_MS
  }

  #chooseMix(): Mix {
    const on = (): boolean => this.#random.below(2) === 0
    return {
      crashes: on(),
      cuts: on(),
      controllerCuts: on(),
      fencing: on(),
      moves: on(),
      slowDisks: on(),
      slowReads: on(),
      fullStreams: on(),
      rot: on(),
    }
  }

  #start(id: NodeId, register: () => number): void {
    if (this.#starting.has(id)) return
    this.#starting.add(id)
    const caches = this.#mix.rot || this.#mix.slowReads ? WITHOUT_CACHES : {}
    SimulatedBroker.open(
      {
        id,
        logConfig: { ...topicDefaults, minInsyncReplicas: MIN_ISR },
        manager: { ...caches, highWatermarkCheckpointIntervalMs: 400 },
        replicaLagTimeMsMax: LAG_MS_MAX,
        frameBytesMax: this.#frameBytesMax,
      },
      {
        scheduler: this.#scheduler,
        random: this.#random,
        transport: this.#streams.transportOf(id),
        controller: this.#channelOf(id),
        disk: this.#disks[id - 1]!,
        readReplica: async (other, request) =>
          this.#brokers.get(other)?.manager.readBatches(request) ?? { kind: 'unknown' },
        register,
        afterEvent: () => this.#guard(() => this.#invariants.checkAll()),
      },
    ).then(
      (broker) => {
        this.#starting.delete(id)
        this.#brokers.set(id, broker)
        this.#publishLater(broker)
      },
      (cause: unknown) => (this.#failure ??= cause),
    )
  }

  #restart(id: NodeId): void {
    this.#start(id, () => {
      this.#scheduler.after(50 + this.#random.below(500), () =>
        this.#guard(() => {
          if (this.#brokers.has(id)) this.#controller.unfence(id)
        }),
      )
      return this.#controller.register(id)
    })
  }

  #broadcast(): void {
    for (const broker of this.#brokers.values()) this.#publishLater(broker)
  }

  /** Images can be skipped but not reordered, because a broker ignores older images. */
  #publishLater(broker: SimulatedBroker): void {
    const { image } = this.#controller
    this.#scheduler.after(this.#random.unit() * 20, () =>
      this.#guard(() => {
        if (this.#controllerCut.has(broker.id)) this.#scheduler.after(200, () => this.#publishLater(broker))
        else {
          this.#invariants.checkAll()
          broker.publish(image)
        }
        if (broker.isAlive) this.#invariants.checkAll()
      }),
    )
  }

  #channelOf(id: NodeId): ControllerChannel {
    return {
      request: (request) =>
        new Promise((resolve) => {
          const reply = (value: ControllerReply): void => {
            this.#scheduler.after(this.#random.unit() * 10, () => {
              const isLost = this.#controllerCut.has(id) || (this.#faultsOn && this.#random.below(10) === 0)
              // Check the records that were committed under the old ISR before the response changes the ISR.
              this.#guard(() => this.#invariants.checkAll())
              resolve(isLost ? { kind: 'unreachable' } : value)
            })
          }
          this.#scheduler.after(this.#random.unit() * 10, () => {
            if (this.#controllerCut.has(id)) reply({ kind: 'unreachable' })
            else if (this.#faultsOn && this.#random.below(20) === 0) reply({ kind: 'not-controller', leaderId: null })
            else reply({ kind: 'answered', body: this.#controller.answer(request.apiKey, request.body) })
          })
        }),
      openSession: () => ({ close: () => {} }),
    }
  }

  #faultStep(): void {
    if (!this.#faultsOn) return
    const id = BROKERS[this.#random.below(BROKERS.length)]!
    const other = BROKERS[this.#random.below(BROKERS.length)]!
    const { crashes, cuts, controllerCuts, fencing, moves, rot } = this.#mix
    switch (this.#random.below(8)) {
      case 0:
        if (crashes) this.#crash(id)
        break
      case 1:
        if (cuts && id !== other) this.#streams.cut(id, other)
        break
      case 2:
        this.#streams.heal()
        this.#controllerCut.clear()
        break
      case 3:
        if (controllerCuts) this.#isolateFromController(id)
        break
      case 4:
        if (fencing) this.#controller.fence(id)
        break
      case 5:
        for (const each of BROKERS)
          if (this.#brokers.has(each) && !this.#controllerCut.has(each)) this.#controller.unfence(each)
        break
      case 6:
        if (moves) this.#controller.moveLeader(this.#random.below(PARTITIONS), id)
        break
      case 7:
        if (rot) this.#rot(id, this.#random.below(PARTITIONS))
        break
    }
  }

  /**
   * Corrupts one committed batch on one disk. At most one replica per partition is corrupt at a time, because
   * corruption on all replicas loses data. Consumers read from all replicas, so it is detected soon. Uncommitted
   * batches are excluded: they may exist only on the leader, and this controller has no eligible leader replicas (ELR).
   */
  #rot(id: NodeId, partition: number): void {
    const logOf = (other: NodeId) => this.#brokers.get(other)?.logs.get(topicPartition(partition)) ?? null
    const mayBeCorrupt = (other: NodeId): boolean =>
      this.#controller.isLost(partition, other) ||
      logOf(other)?.corruption !== null ||
      !this.#disks[other - 1]!.batches(partition).every(isIntact)
    const disk = this.#disks[id - 1]!
    const committed = disk.batches(partition).filter(({ lastOffset }) => lastOffset < (logOf(id)?.highWatermark ?? 0))
    if (committed.length === 0 || BROKERS.some(mayBeCorrupt)) return
    const { isr } = this.#controller.partition(partition)
    if (isr.includes(id) && isr.length < MIN_ISR) return
    disk.corruptBatch(partition, this.#random.below(committed.length))
    this.#rots++
  }

  /** The controller stops receiving heartbeats. The broker keeps running and is fenced after a delay. */
  #isolateFromController(id: NodeId): void {
    this.#controllerCut.add(id)
    this.#scheduler.after(this.#random.below(1000), () =>
      this.#guard(() => {
        if (this.#controllerCut.has(id)) this.#controller.fence(id)
      }),
    )
  }

  #crash(id: NodeId): void {
    const broker = this.#brokers.get(id)
    if (broker === undefined) return
    this.#crashes++
    broker.crash(this.#random)
    this.#brokers.delete(id)
    this.#client.forget(broker)
    this.#streams.kill(id)
    this.#invariants.nothingAckedIsLost()
    this.#scheduler.after(this.#random.below(1500), () =>
      this.#guard(() => {
        if (!this.#brokers.has(id)) this.#controller.fence(id)
      }),
    )
    this.#scheduler.after(200 + this.#random.below(4000), () =>
      this.#guard(() => {
        if (!this.#brokers.has(id)) this.#restart(id)
      }),
    )
  }

  #repeat(intervalMs: number, step: () => void): void {
    this.#scheduler.after(intervalMs * (0.5 + this.#random.unit()), () => {
      if (!this.#isRunning) return
      this.#guard(step)
      this.#repeat(intervalMs, step)
    })
  }

  #guard(step: () => void): void {
    if (this.#failure !== null) return
    try {
      step()
    } catch (error) {
      this.#failure = error
    }
  }
}
