/** One shortage of disk space, from a full disk to the operator's remedy. The sweep and the simulation share it. */
import type { KafkaClient } from '@kavka/client'
import type { NodeId } from '@kavka/protocol'
import type { PredicateName } from '../invariants/predicates.ts'
import type { Scene } from '../operator/scene.ts'
import { problemOf } from './acknowledged-records.ts'
import type { AcknowledgedRecords } from './acknowledged-records.ts'
import { Ballast, ensureTopic, spreadOver } from './ballast.ts'
import type { Remedy, Resource } from './ballast.ts'

export const RESTARTS = ['clean', 'kill', 'power'] as const
export type Restart = (typeof RESTARTS)[number]

/** The time in which a cluster must reach each promised state. It is below the default retention check interval. */
const PATIENCE_MS = 60_000
const RETRY_MS = 500
/** A node measures its disks every second. */
const NOTICE_MS = 1_500
/** Its partitions show which brokers accept records. */
const PROBE_TOPIC = 'probe'
/** Needs a new block, wherever the segment ends. */
const PROBE_VALUE = Buffer.alloc(4_096, 'probe')

export interface ShortageDependencies {
  readonly scene: Scene
  readonly kafka: KafkaClient
  readonly records: AcknowledgedRecords
  /** Describes acknowledged data besides `records` that clients do not get, or returns null. */
  readonly otherUnreadable: () => Promise<string | null>
}

export class Shortage {
  readonly ballast: Ballast
  readonly #resource: Resource
  readonly #deps: ShortageDependencies
  #filled: readonly NodeId[] = []

  /** `name` must be new in the cluster. */
  constructor(name: string, resource: Resource, dependencies: ShortageDependencies) {
    this.ballast = new Ballast(name, resource, dependencies)
    this.#resource = resource
    this.#deps = dependencies
  }

  /** The nodes that report a full log directory. */
  get fullIds(): NodeId[] {
    return this.#filled.filter((id) => this.#deps.scene.cluster.node(id)?.hasFullDirectory === true)
  }

  /** Stores the records that the remedy will delete. */
  async prepare(): Promise<void> {
    const { scene, kafka } = this.#deps
    await this.#eventually('F3 WritesResume', async () => {
      await ensureTopic(kafka, PROBE_TOPIC, spreadOver(scene.hosts.members))
      await this.ballast.load()
      return scene.hosts.problem()
    })
  }

  /** Another program takes all that is free on these disks, and keeps it until `end`. */
  fill(ids: readonly NodeId[]): void {
    const { world, cluster } = this.#deps.scene
    world.note(`another program takes the free ${this.#resource} of node ${ids.join()}`)
    this.#filled = ids
    for (const id of ids) cluster.machine(id).disk.otherProgram.takeAll(this.#resource)
  }

  /** Producers write until the cluster rejects their records. */
  async fillWithRecords(): Promise<void> {
    const { world, hosts } = this.#deps.scene
    world.note(`producers take the free ${this.#resource}`)
    this.#filled = hosts.members
    while ((await problemOf(() => this.ballast.grow())) === null);
  }

  async judgeWhileFull(): Promise<void> {
    const { hosts } = this.#deps.scene
    await this.#eventually('F1 FullNodeServes', async () => {
      const absent = hosts.members.find((id) => !hosts.isServing(id))
      return absent === undefined ? null : `node ${absent} does not serve`
    })
    // Producers keep trying, so the nodes do not merely idle.
    if (this.#filled.length === hosts.members.length) await this.#probe()
    else await this.#eventually('F2 FullBrokerYields', async () => (await this.#probe()) ?? this.#needlessLeader())
    await this.#judgeReadable()
  }

  /** Restarts the nodes with full disks, all at once. */
  async restart(how: Restart): Promise<void> {
    const { hosts } = this.#deps.scene
    await Promise.all(this.#filled.map((id) => hosts.stop(id, how)))
    hosts.startAll()
  }

  /** A restart removes the journal, which can end the shortage. The other program then takes that space too. */
  async refill(): Promise<void> {
    const { scene } = this.#deps
    const recovered = this.#filled.filter((id) => !this.fullIds.includes(id))
    for (const id of recovered) scene.cluster.machine(id).disk.otherProgram.takeAll(this.#resource)
    if (recovered.length > 0) await scene.sleep(NOTICE_MS)
  }

  async remedy(remedy: Remedy): Promise<void> {
    const { world } = this.#deps.scene
    world.note(`the operator applies ${remedy} to ${this.ballast.topic}`)
    await this.#eventually('F3 RemedyFreesSpace', () => this.ballast.giveUp(remedy))
    await this.#eventually('F3 RemedyFreesSpace', async () => {
      // A node that has room again may keep the rest, for example in the trash.
      const id = this.fullIds.find((one) => this.ballast.segmentsOn(one).length > 0)
      return id === undefined ? null : `node ${id} is full and keeps ${this.ballast.segmentsOn(id)[0]}`
    })
    await this.#eventually('F3 WritesResume', async () => {
      const [id] = this.fullIds
      return id === undefined ? ((await this.#probe()) ?? this.#underReplicated()) : `node ${id} is still full`
    })
  }

  /** The other program returns its space, and the operator purges the topic. */
  async end(): Promise<void> {
    const { scene, records } = this.#deps
    for (const id of this.#filled) scene.cluster.machine(id).disk.otherProgram.returnAll()
    await this.#judgeReadable()
    records.forget(this.ballast.topic)
    await this.#eventually('F3 RemedyFreesSpace', () => this.ballast.purge())
    records.forget(PROBE_TOPIC)
  }

  /** Writes to every partition of the probe topic. Returns the first problem, or null. */
  async #probe(): Promise<string | null> {
    const { scene, records } = this.#deps
    const problems = await Promise.all(
      scene.hosts.members.map((_, partition) =>
        problemOf(() => records.write({ topic: PROBE_TOPIC, partition }, PROBE_VALUE)),
      ),
    )
    return problems.find((problem) => problem !== null) ?? null
  }

  /** Describes a partition that a full broker leads although its ISR has a broker with space, or returns null. */
  #needlessLeader(): string | null {
    const full = this.fullIds
    for (const { name, partitions } of this.#deps.scene.image.topics.byId.values())
      for (const { partition, leader, isr } of partitions)
        if (leader !== null && full.includes(leader) && isr.some((id) => !full.includes(id)))
          return `node ${leader} is full and leads ${name}-${partition}, whose ISR is ${isr.join()}`
    return null
  }

  /** A reassignment does not count, because its copy pauses long before a disk is full. */
  #underReplicated(): string | null {
    for (const { name, partitions } of this.#deps.scene.image.topics.byId.values())
      for (const { partition, replicas, isr, addingReplicas } of partitions)
        if (replicas.some((id) => !isr.includes(id) && !addingReplicas.includes(id)))
          return `${name}-${partition} has the ISR ${isr.join()} of ${replicas.join()}`
    return null
  }

  #judgeReadable(): Promise<void> {
    const { records, otherUnreadable } = this.#deps
    const { faults } = this.#deps.scene.world.bucket
    const attempt = async () => (await records.firstUnreadable()) ?? otherUnreadable()
    // Tiered records are unreadable while the bucket is, and the workload's outages can fill most of the wait.
    return this.#eventually('F1 FullNodeServes', attempt, () => faults.outage || faults.denied)
  }

  /**
   * Repeats `attempt` while it describes a problem or throws a ClientError. The time of an attempt does not count if
   * `isExcused` holds at its start.
   */
  async #eventually(predicate: PredicateName, attempt: () => Promise<unknown>, isExcused = () => false): Promise<void> {
    const { scene } = this.#deps
    const { world, cluster } = scene
    let untilMs = world.nowMs + PATIENCE_MS
    let problem: string | null
    for (;;) {
      const [startMs, wasExcused] = [world.nowMs, isExcused()]
      problem = await problemOf(attempt)
      if (problem === null || (!wasExcused && world.nowMs >= untilMs)) break
      await scene.sleep(RETRY_MS)
      if (wasExcused) untilMs += world.nowMs - startMs
    }
    world.judge(predicate, problem === null, () => ({
      problem,
      full: this.fullIds,
      space: this.#filled.map((id) => cluster.machine(id).disk.space('/')),
    }))
  }
}
