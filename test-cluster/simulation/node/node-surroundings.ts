/** Provides a node's environment on its host: settings, disk and observers. */
import type { Logger, Random } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import type { DiskEvents, SimulatedProcess } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'
import { judgeEpochs } from '../invariants/storage/files-of-topics.ts'
import { CLEAN_SHUTDOWN_PATH, markedEpoch } from './machine.ts'
import type { Machine } from './machine.ts'
import { configurationOf } from './node-configuration.ts'
import { observerOf } from './observer.ts'
import type { NodeDependencies } from './simulated-node.ts'

export interface SurroundingsOptions {
  readonly logger?: Logger
  /** The random stream for crashes during disk operations. */
  readonly random: Random
  /** Called when the process exits by itself. */
  ends(machine: Machine, process: SimulatedProcess, cause: unknown): void
  /** Called to kill the process during a disk operation. */
  dies(machine: Machine, kind: 'kill' | 'power'): void
}

const CONGESTION_MS_MAX = 20

export class NodeSurroundings {
  readonly #cluster: Cluster
  readonly #options: SurroundingsOptions
  readonly #observer: NodeDependencies['observer']
  /** Cached, because they are the same for all incarnations of a node. */
  readonly #settings = new Map<NodeId, NodeSettings>()

  constructor(cluster: Cluster, options: SurroundingsOptions) {
    this.#cluster = cluster
    this.#options = options
    this.#observer = cluster.swarm.operator === null ? observerOf(cluster) : null
  }

  settingsOf(id: NodeId): NodeSettings {
    const { staticVoterIds, swarm } = this.#cluster
    let settings = this.#settings.get(id)
    if (settings === undefined) this.#settings.set(id, (settings = configurationOf(id, staticVoterIds, swarm)))
    return settings
  }

  of(machine: Machine, process: SimulatedProcess): NodeDependencies {
    const { id, disk, store, rottenFiles } = machine
    const {
      world,
      switchboard,
      sockets,
      replication,
      bucket,
      swarm: { congestionProbability, tiering },
    } = this.#cluster
    const { logger, ends } = this.#options
    const random = world.random(`node-${id}-${machine.incarnations}`)
    return {
      world,
      switchboard,
      sockets,
      process,
      disk,
      store,
      random,
      observer: this.#observer,
      isStoreOnDisk: this.#cluster.swarm.disk.inodeCount !== undefined,
      loadsSlowly: this.#cluster.swarm.loadsSlowly,
      earlyFencing: this.#cluster.earlyFencing,
      onImage: tiering && ((image) => bucket.published(image)),
      congestionMs: () =>
        congestionProbability > 0 && random.unit() < congestionProbability ? random.unit() * CONGESTION_MS_MAX : null,
      isCleaned: (topic) => this.#cluster.isCleaned(topic),
      diskQueue: () => machine.diskQueue,
      diskEvents: this.#diskEvents(machine, process),
      rot: {
        isIn: (directory) => [...rottenFiles].some((path) => path.startsWith(`${directory}/`)),
        isOnHost: () => replication.disks.wasEverDamaged(id),
        before: (topicPartition) => replication.disks.before(id, topicPartition),
      },
      journalCorrupt: () =>
        world.judge('S13 TornJournalIsNotCorrupt', replication.disks.wasEverDamaged(id), { node: id }),
      journalSkipped: () => {
        world.probes.hit('journal entries of another history skipped')
        world.judge('S16 ReplayOnlyFillsGaps', replication.disks.wasEverDamaged(id), { node: id, skipped: true })
      },
      onFatal: (cause) => ends(machine, process, cause),
      ...(logger === undefined ? {} : { logger }),
    }
  }

  #diskEvents(machine: Machine, process: SimulatedProcess): DiskEvents {
    const { id } = machine
    const { replication, deleted, metaFiles } = this.#cluster
    return {
      reading: this.#readingOf(machine, process),
      beforeChange: () => this.#beforeChange(machine),
      syncFailed: () => replication.syncFailed(process),
      names: {
        renamed: (from, to) => this.#renamed(machine, process, from, to),
        moved: (to) => deleted.moved(id, to),
        removed: (path) => metaFiles.removed(id, path),
        syncing: (directory) => metaFiles.syncing(id, directory),
      },
    }
  }

  /** Returns a function that simulates file read latency, using a separate random stream. */
  #readingOf({ id, incarnations }: Machine, process: SimulatedProcess): () => Promise<void> | null {
    const {
      world,
      swarm: { passing },
    } = this.#cluster
    if (passing === null) return () => null
    const random = world.random(`reads-${id}-${incarnations}`)
    return () => process.sleep(passing.readMsMax * random.unit())
  }

  #renamed(machine: Machine, process: SimulatedProcess, from: string, to: string): void {
    const { id, disk, node } = machine
    const { world, metadata, metaFiles } = this.#cluster
    if (to.endsWith('/log-start-offset-checkpoint')) world.probes.hit('log start offset checkpointed')
    if (to.includes('/.pending-rename-')) world.probes.hit('log directory renamed file by file')
    if (to === CLEAN_SHUTDOWN_PATH && node?.logs?.areClosed === true) metadata.restarts.marked(id, markedEpoch(disk))
    if (to === CLEAN_SHUTDOWN_PATH) this.#dieAtMark(machine)
    if (to.endsWith('/leader-epoch-checkpoint')) judgeEpochs(this.#cluster, machine, to)
    const isDurable = metaFiles.renamed(id, to, () => disk.peek(to))
    // A synchronous replacement must be durable before the next event. Background replacements may take longer.
    const isInBackground = from.endsWith('.next.tmp')
    if (isDurable !== null && !isInBackground) process.soon(() => metaFiles.replaced(id, to, isDurable))
  }

  #dieAtMark(machine: Machine): void {
    if (machine.diesAtMark === null) return
    // The first operation after writing the marker is the directory sync.
    machine.crashIn = { operations: 1 + Math.floor(this.#options.random.unit() * 2), kind: machine.diesAtMark }
    machine.diesAtMark = null
  }

  #beforeChange(machine: Machine): void {
    const { crashIn } = machine
    if (crashIn === null || --crashIn.operations > 0) return
    this.#cluster.world.probes.hit('crash inside a disk operation')
    this.#options.dies(machine, crashIn.kind)
  }
}
