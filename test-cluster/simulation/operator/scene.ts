/** Everything that the operator's steps and the clients of a run share. */
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { Random } from '@kavka/kernel'
import { SimulatedProcess } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import type { World } from '../world/world.ts'
import { Commands } from './commands.ts'
import { CopyChecks } from './copy-checks.ts'
import { HistoryChecks } from './history-checks.ts'
import { Hosts } from './hosts.ts'
import { Ledger } from './ledger.ts'
import type { LiveTopic } from './ledger.ts'
import { pickFrom, pickIfAny } from './operator-load.ts'
import type { OperatorLoad } from './operator-load.ts'

export type Step = (scene: Scene, random: Random) => Promise<void>

/** The names that topics are created and restored with, and that the clients use. */
export const TOPIC_NAMES = ['orders', 'jobs', 'archive'] as const
export const PARTITION_COUNT = 2
export const ALL_PARTITIONS = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition)

const OPERATOR_ADDRESS = 90
const POLL_MS = 200

export class Scene {
  readonly load: OperatorLoad
  readonly cluster: Cluster
  readonly world: World
  readonly ledger = new Ledger()
  readonly process: SimulatedProcess
  readonly hosts: Hosts
  readonly commands: Commands
  readonly copies: CopyChecks
  readonly history: HistoryChecks
  /** The partitions and files in which a byte has flipped. */
  readonly flipped = new Set<string>()

  constructor(load: OperatorLoad, cluster: Cluster) {
    this.load = load
    this.cluster = cluster
    this.world = cluster.world
    this.process = new SimulatedProcess('operator', cluster.world)
    cluster.network.bind(OPERATOR_ADDRESS, this.process)
    this.hosts = new Hosts(load, cluster)
    this.commands = new Commands(OPERATOR_ADDRESS, this.process, cluster)
    this.copies = new CopyChecks(load, { cluster, ledger: this.ledger, image: () => this.image })
    this.history = new HistoryChecks(cluster.world, this.ledger)
  }

  get image(): MetadataImage {
    return this.hosts.image
  }

  /** The clients' topics that exist now. */
  get topics(): LiveTopic[] {
    const { image } = this
    return [...image.topics.byId.values()].flatMap((topic) => {
      const lineage = this.ledger.lineageOf(topic.id, image)
      return lineage === null ? [] : [{ ...topic, lineage }]
    })
  }

  anyTopic(random: Random): LiveTopic | null {
    return pickIfAny(random, this.topics) ?? null
  }

  anyPartition(random: Random): { readonly topic: LiveTopic; readonly state: PartitionRegistration } | null {
    const topic = this.anyTopic(random)
    return topic && { topic, state: pickFrom(random, topic.partitions) }
  }

  sleep(delayMs: number): Promise<void> {
    return this.process.sleep(delayMs)
  }

  /** Resolves to false on timeout. */
  async until(holds: () => boolean, timeoutMs: number, pollMs = POLL_MS): Promise<boolean> {
    const untilMs = this.world.nowMs + timeoutMs
    while (!holds()) {
      if (this.world.nowMs >= untilMs) return false
      await this.sleep(pollMs)
    }
    return true
  }

  /** Starts the nodes that are down. Resolves to false if the cluster does not become healthy in time. */
  heal(timeoutMs = 30_000): Promise<boolean> {
    this.hosts.startAll()
    return this.until(() => this.hosts.problem() === null, timeoutMs)
  }
}
