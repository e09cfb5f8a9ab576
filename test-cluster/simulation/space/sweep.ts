/**
 * Fills the disk at the writes of a scripted life. A first life without a fault lists the writes that need space. Each
 * further life has one shortage in every step that still has such a write, and recovers from it before it continues.
 */
import { KafkaClient } from '@kavka/client'
import { silentLogger } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { SimulatedProcess } from '@kavka/testkit'
import type { Allocation } from '@kavka/testkit'
import { clientDepsOf } from '../clients/client-deps.ts'
import { Cluster } from '../cluster.ts'
import { LIMITED_DISK } from '../operator/operator-load.ts'
import type { OperatorLoad } from '../operator/operator-load.ts'
import { Scene } from '../operator/scene.ts'
import { SCRIPTED_SWARM } from '../scripted-swarm.ts'
import { World } from '../world/world.ts'
import { AcknowledgedRecords, problemOf } from './acknowledged-records.ts'
import { REMEDIES } from './ballast.ts'
import type { Remedy, Resource } from './ballast.ts'
import { featureSettings, Life } from './life.ts'
import { RESTARTS, Shortage } from './shortage.ts'
import type { Restart, ShortageDependencies } from './shortage.ts'

export interface SweepOptions {
  readonly nodeCount: number
  /** `one` fills only the disk that is being written. */
  readonly disks: 'one' | 'all'
  readonly resource: Resource
  /** False takes one write of each kind in each step, with one remedy. True takes every write with every remedy. */
  readonly isExhaustive: boolean
  /** Selects the cases by their names. */
  readonly only: RegExp
}

interface Write {
  readonly step: string
  /** The operation and the kind of file. */
  readonly kind: string
  /** Counts the writes of this kind in the step, on all nodes. */
  readonly index: number
}

interface Case extends Write {
  readonly restart: Restart | null
  readonly remedy: Remedy
}

export interface SweepResult {
  /** The names of the cases that have passed. */
  readonly passed: string[]
  readonly failures: string[]
  /** The cases in which a log directory was full. In the others, the trash or a pending deletion had enough space. */
  fullCount: number
}

const CLIENT_ADDRESS = 91
/** The log cleaner repeats a failed compaction after ten minutes. */
const STEP_MS_MAX = 700_000
const RETRY_MS = 1_000
/** Work that a step has started in the background belongs to the step for this long. */
const SETTLE_MS = 1_000
/** The time that the interrupted step gets before the checks begin. */
const GRACE_MS = 3_000
const LIFE_MS_MAX = 10_000_000
const EVENT_LINES = 40

export async function sweep(options: SweepOptions): Promise<SweepResult> {
  const result: SweepResult = { passed: [], failures: [], fullCount: 0 }
  const first = new Run(options, new Set(), result)
  await first.play()
  const pending = new Set(casesOf(first.writes, options).filter((one) => options.only.test(nameOf(one))))
  // Up to its first shortage, a life repeats the first one exactly. Each life therefore takes at least one case.
  while (pending.size > 0) {
    const before = pending.size
    await new Run(options, pending, result).play()
    if (pending.size === before) throw new Error(`The life did not reach ${nameOf([...pending][0]!)}`)
  }
  return result
}

function casesOf(writes: readonly Write[], { isExhaustive, nodeCount, disks }: SweepOptions): Case[] {
  const restarts = [...RESTARTS, null]
  const kinds = [...Map.groupBy(writes, ({ step, kind }) => `${step} ${kind}`).values()]
    // Several nodes are slow, so the sweeps of one disk and of all disks take turns.
    .filter((_, number) => nodeCount === 1 || number % 2 === Number(disks === 'all'))
  // The first writes of a kind are those of the leader and its followers.
  const chosen = isExhaustive
    ? writes.flatMap((write) => REMEDIES.map(() => write))
    : kinds.map((ofKind, number) => ofKind[number % Math.min(ofKind.length, nodeCount)]!)
  return chosen.map((write, number) => ({
    ...write,
    remedy: REMEDIES[number % REMEDIES.length]!,
    restart: restarts[number % restarts.length]!,
  }))
}

function nameOf({ step, kind, index, restart, remedy }: Case): string {
  return `${step}: ${kind} #${index}, restart ${restart ?? 'none'}, ${remedy}`
}

/** Replaces the numbers and topics in a path, so that the files of a new feature are new kinds by themselves. */
function kindOf({ operation, path }: Allocation): string {
  const name = path
    .replace(/^\/data\d*\/?/, '')
    // Only the records of an internal topic have a writer of their own.
    .replace(/^(?!__cluster_metadata|__.*\.log$)[\w-]+?-\d+(?=[./]|$)/, 'TOPIC-0')
    .replaceAll(/[\da-f]{32}|\d+/g, 'N')
  return `${operation} ${name}`
}

/** One life of a new cluster. */
class Run {
  readonly writes: Write[] = []
  readonly #options: SweepOptions
  readonly #pending: Set<Case>
  readonly #result: SweepResult
  readonly #scene: Scene
  readonly #life: Life
  readonly #parts: ShortageDependencies
  /** Null while the writes are not those of the life. */
  #onWrite: ((id: NodeId, allocation: Allocation) => void) | null = null
  readonly #cases: Case[] = []
  #shortageCount = 0

  constructor(options: SweepOptions, pending: Set<Case>, result: SweepResult) {
    this.#options = options
    this.#pending = pending
    this.#result = result
    const scene = (this.#scene = newScene(options.nodeCount))
    const { cluster, world } = scene
    const process = new SimulatedProcess('client', world)
    cluster.network.bind(CLIENT_ADDRESS, process)
    const clientDeps = clientDepsOf({ address: CLIENT_ADDRESS, process, random: world.random('client'), cluster })
    const kafka = new KafkaClient({ 'bootstrap.servers': cluster.bootstrapServers }, clientDeps)
    const records = new AcknowledgedRecords(kafka)
    this.#life = new Life({ scene, kafka, clientDeps, records })
    this.#parts = { scene, kafka, records, otherUnreadable: () => this.#life.firstLostOffset() }
    for (const id of cluster.nodeIds)
      cluster.machine(id).disk.onAllocate = (allocation) => {
        if (options.resource === 'bytes' ? allocation.operation !== 'open' : allocation.operation !== 'write')
          this.#onWrite?.(id, allocation)
      }
  }

  async play(): Promise<void> {
    const { world, commands } = this.#scene
    const releaseNotes = commands.captureNotes()
    const stopWatching = world.watchRejections()
    let isOver = false
    void this.#live().then(
      () => (isOver = true),
      (error: unknown) => world.fail(error, 'the life'),
    )
    const hasEnded = await world.run(() => isOver, LIFE_MS_MAX)
    await stopWatching()
    releaseNotes()
    if (hasEnded) return
    const [last = 'without a fault', ...earlier] = this.#cases.map(nameOf).toReversed()
    const failure = [
      last,
      `${world.violation?.name}: ${world.violation?.message}`,
      `Earlier cases of this life: ${earlier.join('; ')}`,
      ...world.log.slice(-EVENT_LINES),
    ].join('\n')
    if (this.#cases.length === 0) throw new Error(failure)
    this.#result.failures.push(failure)
  }

  async #live(): Promise<void> {
    const scene = this.#scene
    const isListing = this.#pending.size === 0
    scene.world.judge('L1 ClusterComesUp', await scene.heal(), () => ({ problem: scene.hosts.problem() }))
    let shortage = await this.#prepare()
    const steps = Object.entries(this.#life.steps)
    for (const [number, [step, work]] of steps.entries()) {
      const left = steps.slice(number).map(([name]) => name)
      if (!isListing && ![...this.#pending].some((one) => left.includes(one.step))) return
      const filled = this.#watch(step, shortage)
      const done = this.#complete(step, work)
      const hit = await Promise.race([filled, done.then(() => null)])
      this.#onWrite = null
      if (hit === null) continue
      await this.#survive(hit, shortage, done)
      shortage = await this.#prepare()
    }
  }

  async #prepare(): Promise<Shortage> {
    const shortage = new Shortage(`ballast${this.#shortageCount++}`, this.#options.resource, this.#parts)
    await shortage.prepare()
    return shortage
  }

  /** Lists the writes of the step. Resolves when one of them is a pending case, for which it has filled the disk. */
  #watch(step: string, shortage: Shortage): Promise<Case> {
    const { cluster } = this.#scene
    const cases = [...this.#pending].filter((one) => one.step === step)
    const counts = new Map<string, number>()
    return new Promise((resolve) => {
      this.#onWrite = (id, allocation) => {
        const kind = kindOf(allocation)
        const index = counts.get(kind) ?? 0
        counts.set(kind, index + 1)
        this.writes.push({ step, kind, index })
        const hit = cases.find((one) => one.kind === kind && one.index === index)
        if (hit === undefined) return
        this.#onWrite = null
        this.#pending.delete(hit)
        this.#cases.push(hit)
        this.#scene.world.note(`node ${id} is about to ${allocation.operation} ${allocation.path}`)
        shortage.fill(this.#options.disks === 'all' ? cluster.nodeIds : [id])
        // The write must fail even if it happens to fit into the last block of its file.
        if (allocation.operation === 'write')
          cluster.machine(id).disk.inject({ operation: 'write', code: 'ENOSPC', times: 1 })
        resolve(hit)
      }
    })
  }

  async #complete(step: string, work: () => Promise<unknown>): Promise<void> {
    const scene = this.#scene
    const { world } = scene
    world.note(`step: ${step}`)
    const untilMs = world.nowMs + STEP_MS_MAX
    let problem = await problemOf(work)
    for (; problem !== null && world.nowMs < untilMs; problem = await problemOf(work)) await scene.sleep(RETRY_MS)
    world.judge('F3 WritesResume', problem === null, { step, problem })
    await scene.sleep(SETTLE_MS)
  }

  /** The interrupted step keeps trying, as its clients would, and must complete after the remedy. */
  async #survive(hit: Case, shortage: Shortage, step: Promise<void>): Promise<void> {
    const scene = this.#scene
    const { hosts, cluster } = scene
    await scene.sleep(GRACE_MS)
    await scene.until(() => hosts.down.every((id) => cluster.node(id) === null), STEP_MS_MAX)
    hosts.startAll()
    await shortage.judgeWhileFull()
    if (hit.restart !== null) {
      await shortage.restart(hit.restart)
      await shortage.judgeWhileFull()
    }
    await shortage.refill()
    if (shortage.fullIds.length > 0) this.#result.fullCount++
    await shortage.remedy(hit.remedy)
    await shortage.end()
    await step
    await scene.heal()
    this.#result.passed.push(nameOf(hit))
  }
}

/** Every node is a broker and a controller with one limited disk. */
function newScene(nodeCount: number): Scene {
  const world = new World({ seed: 1 })
  world.applies = (predicate) => /^([BDF]\d|L1 Cluster)/.test(predicate)
  const operator: OperatorLoad = {
    theme: 'full-disk',
    steps: [],
    stepCount: 0,
    nodeCount,
    voterCount: nodeCount,
    quorum: 'static',
    replicationFactor: nodeCount,
    dataDirectories: ['/data'],
    metadataDirectory: null,
    segmentBytes: null,
    properties: featureSettings(nodeCount),
  }
  const disk = { ...SCRIPTED_SWARM.disk, ...LIMITED_DISK }
  const swarm = { ...SCRIPTED_SWARM, nodeCount, voterCount: nodeCount, operator, disk }
  return new Scene(operator, new Cluster({ swarm, logger: notingLogger(world) }, world))
}

/** Adds the warnings and errors of the nodes to the events that a failure prints. */
function notingLogger(world: World): Logger {
  const note = (fields: unknown, message?: string): void => world.note(`  ${message ?? String(fields)}`)
  const logger = { ...silentLogger, warn: note, error: note, child: () => logger } as unknown as Logger
  return logger
}
