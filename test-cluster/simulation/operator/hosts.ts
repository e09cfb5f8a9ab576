/** The hosts as the operator manages them: properties files, processes that a supervisor restarts, and disks. */
import { emptyImage } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { formatQuorumFile, makeDirectoryDurably, QUORUM_FILE, replaceFileDurably } from '@kavka/kernel'
import { uuidFromBytes } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { createStore } from '../node/machine.ts'
import { filesIn, isDiscarded } from './disk-copies.ts'
import { SMALL_DISK_BYTES } from './operator-load.ts'
import type { OperatorLoad } from './operator-load.ts'
import { operatorSettingsOf } from './operator-settings.ts'
import type { QuorumSetting } from './operator-settings.ts'

const RESTART_MS = 1_000
/** A broker exits if it cannot register in time, as in Kafka. */
const NO_CONTROLLER = /initial\.broker\.registration\.timeout\.ms|regist/i

export class Hosts {
  readonly #load: OperatorLoad
  readonly #cluster: Cluster
  /** The nodes that belong to the cluster. */
  members: readonly NodeId[]
  /** The nodes that the supervisor keeps running. */
  readonly #wanted = new Set<NodeId>()
  /** The nodes that have a reason to exit, each with what the operator then does. */
  readonly repairs = new Map<NodeId, () => void>()
  /** The nodes that may have a metadata log of their own. */
  readonly outsiders = new Set<NodeId>()
  /** The nodes that have lost data since the cluster was last healthy. The ISR may still name them. */
  readonly suspects = new Set<NodeId>()
  #image: MetadataImage = emptyImage

  constructor(load: OperatorLoad, cluster: Cluster) {
    this.#load = load
    this.#cluster = cluster
    this.members = cluster.nodeIds.slice(0, load.nodeCount)
    const isStatic = load.quorum === 'static'
    const key = isStatic ? 'controller.quorum.voters' : 'controller.quorum.bootstrap.servers'
    for (const id of cluster.nodeIds) {
      cluster.machine(id).onExit = (problem, code) => this.#exited(id, problem, code)
      if (load.theme === 'mounts') this.#mountDisks(id)
      this.configure(id, { key, ids: cluster.staticVoterIds })
      if (!isStatic) this.format(id, id === 1 ? 'standalone' : 'no-initial-controllers')
    }
  }

  /** The metadata of the active controller, or else the last such metadata. */
  get image(): MetadataImage {
    const active = [...this.#cluster.nodes()]
      .filter(({ id, controller }) => controller?.isActive === true && !this.outsiders.has(id))
      .toSorted((a, b) => b.driver!.role.epoch - a.driver!.role.epoch)[0]
    if (active !== undefined) this.#image = active.loader!.image
    return this.#image
  }

  get running(): NodeId[] {
    return this.members.filter((id) => this.#cluster.node(id) !== null)
  }

  get down(): NodeId[] {
    return this.members.filter((id) => !this.#wanted.has(id))
  }

  /** The voters that have the whole metadata log. A voter whose disk was replaced stays in the set for a while. */
  get liveVoterCount(): number {
    const state = this.#cluster.activeController?.driver!.state
    return state?.voters.filter(({ logEndOffset }) => logEndOffset >= state.highWatermark).length ?? 0
  }

  get metadataDirectory(): string {
    return this.#load.metadataDirectory ?? this.#load.dataDirectories[0]!
  }

  configure(id: NodeId, quorum: QuorumSetting): void {
    this.#cluster.machine(id).settings = operatorSettingsOf(id, quorum, this.#load, this.#cluster)
  }

  /** Writes the files that `kafka-storage format` writes. The tool itself works only on a real file system. */
  format(id: NodeId, mode: 'standalone' | 'no-initial-controllers'): void {
    const { disk, random } = this.#cluster.machine(id)
    const directoryId = uuidFromBytes(Buffer.from(random.bytes(16)))
    const own = { nodeId: id, directoryId, host: `node-${id}`, port: 9093 }
    const quorum = formatQuorumFile({ kind: 'formatted', initialControllers: mode === 'standalone' ? [own] : [] })
    const meta = `version=1\ncluster.id=${this.#cluster.clusterId}\nnode.id=${id}\ndirectory.id=${directoryId}\n`
    makeDirectoryDurably(disk, this.metadataDirectory)
    replaceFileDurably(disk, `${this.metadataDirectory}/${QUORUM_FILE}`, quorum)
    replaceFileDurably(disk, `${this.metadataDirectory}/meta.properties`, meta)
  }

  start(id: NodeId): void {
    this.#wanted.add(id)
    this.#cluster.network.machineUp(id)
    this.#cluster.processes.start(id)
  }

  startAll(): void {
    for (const id of this.members) this.start(id)
  }

  /** A node that is still starting is killed, even with `clean`. */
  async stop(id: NodeId, how: 'clean' | 'kill' | 'power'): Promise<void> {
    this.#wanted.delete(id)
    if (how === 'clean') await this.#cluster.processes.stopCleanly(id)
    this.#cluster.processes.kill(id, how === 'power' ? 'power' : 'kill')
  }

  crashAll(how: 'kill' | 'power'): void {
    for (const id of this.members) void this.stop(id, how)
  }

  /** Replaces the disks of a stopped node with empty ones. */
  erase(id: NodeId, directories: readonly string[]): void {
    const machine = this.#cluster.machine(id)
    this.#cluster.world.note(`node ${id} gets an empty ${directories.join(' and ')}`)
    for (const directory of directories) machine.disk.removeDirectory(directory)
    machine.disk.syncDirectory('/')
    if (directories.includes(this.metadataDirectory)) this.replaceStore(id, new Map())
  }

  eraseHost(id: NodeId): void {
    this.erase(id, [...new Set([...this.#load.dataDirectories, this.metadataDirectory])])
  }

  replaceStore(id: NodeId, content: ReadonlyMap<string, Uint8Array>): void {
    const machine = this.#cluster.machine(id)
    machine.store = createStore(this.#cluster.swarm.disk, machine.storeClock, content)
  }

  isServing(id: NodeId): boolean {
    return this.#cluster.node(id)?.isServing === true && this.image.brokers.get(id)?.fenced === false
  }

  isCurrent(id: NodeId): boolean {
    return this.isServing(id) && this.#cluster.node(id)!.loader!.publishedImage.offset === this.image.offset
  }

  /** Describes why the cluster is not healthy, or returns null. */
  problem(): string | null {
    const { image } = this
    if (this.#cluster.activeController === null) return 'no active controller'
    for (const id of this.members) if (!this.isCurrent(id)) return `node ${id} does not serve, or lacks metadata`
    for (const { name, partitions } of image.topics.byId.values())
      for (const { partition, leader, isr, replicas } of partitions) {
        if (leader === null) return `${name}-${partition} has no leader`
        if (isr.length < replicas.length) return `${name}-${partition}: in sync ${isr.join()} of ${replicas.join()}`
      }
    return null
  }

  #mountDisks(id: NodeId): void {
    const { disk } = this.#cluster.machine(id)
    for (const directory of this.#load.dataDirectories) {
      makeDirectoryDurably(disk, directory)
      disk.mount(directory)
    }
  }

  #exited(id: NodeId, problem: string, code: string | undefined): void {
    const { world } = this.#cluster
    const repair = this.repairs.get(id)
    if (this.#load.theme === 'small-disk' && (code === 'ENOSPC' || problem.includes('ENOSPC'))) this.#judgeFullDisk(id)
    else
      world.judge(
        'D9 IntactNodeKeepsRunning',
        repair !== undefined || this.outsiders.has(id) || NO_CONTROLLER.test(problem),
        { id, problem },
      )
    repair?.()
    world.scheduler.after(RESTART_MS, () => {
      if (this.#wanted.has(id)) this.start(id)
    })
  }

  /** D8: the live topics never fill the disk, so only the trash can. */
  #judgeFullDisk(id: NodeId): void {
    const { disk } = this.#cluster.machine(id)
    const trashBytes = [...filesIn(disk)]
      .filter((path) => path.includes('-trash/') || isDiscarded(path))
      .reduce((sum, path) => sum + disk.sizeBytes(path), 0)
    this.#cluster.world.judge('D8 TrashYieldsToWrites', false, { id, trashBytes, diskBytes: SMALL_DISK_BYTES })
  }
}
