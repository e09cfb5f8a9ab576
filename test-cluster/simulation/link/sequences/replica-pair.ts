/** The partition in one cluster. Its replicas are on nodes 2 and 3, because node 1 is the only controller. */
import { alterReassignments } from '@kavka/client'
import { nodeId } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { plainRecordsOf } from '../../backup/record-history.ts'
import { batchesIn } from '../link-reader.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

export const TOPIC = 'orders'
export const PARTITION = { topic: TOPIC, partition: 0 }
export const REPLICAS = [2, 3]

const UPLOAD_MS = 3_000

export class ReplicaPair {
  readonly cluster: LinkedCluster

  constructor(cluster: LinkedCluster) {
    this.cluster = cluster
  }

  get exists(): boolean {
    return this.#registration !== undefined
  }

  get view() {
    return this.cluster.cluster.node(this.#leader)?.replicas?.partition(PARTITION)
  }

  get #registration() {
    return this.cluster.hosts.image.topics.byName.get(TOPIC)?.partitions[0]
  }

  get #leader(): NodeId {
    return this.cluster.leaderOf(TOPIC)
  }

  get #follower(): NodeId {
    return nodeId(REPLICAS.find((id) => id !== this.#leader)!)
  }

  get isFollowerDown(): boolean {
    return this.cluster.cluster.node(this.#follower) == null
  }

  get isTiered(): boolean {
    return this.exists && this.view!.log.config.remoteStorageEnable === true
  }

  get startOffset(): number {
    return this.view!.records.startOffset
  }

  get linkedTopic() {
    const { topics, links } = this.cluster.hosts.image
    return this.exists ? links.topics.get(topics.byName.get(TOPIC)!.id) : undefined
  }

  get isLinked(): boolean {
    return this.linkedTopic?.state === 'linked'
  }

  /** A link places the replicas of a new topic anywhere. */
  async place(): Promise<void> {
    if (this.#registration!.replicas.toSorted((a, b) => a - b).join() !== REPLICAS.join()) await this.#assign(REPLICAS)
  }

  /** A compacted topic cannot be tiered. */
  async tier(): Promise<void> {
    if (this.view!.log.cleaner.isCompacted) return
    await this.cluster.configure(TOPIC, { 'remote.storage.enable': 'true', 'local.retention.ms': '1' })
    await this.cluster.sleep(UPLOAD_MS)
  }

  async stopFollower(): Promise<void> {
    await this.cluster.hosts.stop(this.#follower, 'clean')
  }

  async replaceFollower(): Promise<void> {
    const replicas = [this.#leader, this.#follower]
    await this.#assign(replicas.slice(0, 1))
    await this.#assign(replicas)
  }

  /** The former leader stays down. Returns true if the election is unclean. */
  async elect(): Promise<boolean> {
    const isUnclean = !this.#registration!.isr.includes(this.#follower)
    await (isUnclean ? this.cluster.electUnclean(TOPIC, this.#follower) : this.cluster.failOver(TOPIC))
    return isUnclean
  }

  async restartLeader(): Promise<void> {
    const { hosts } = this.cluster
    const id = this.#leader
    await hosts.stop(id, 'kill')
    hosts.start(id)
    await this.cluster.until(() => hosts.isCurrent(id))
  }

  untilServing(): Promise<void> {
    return this.cluster.until(
      () => !this.exists || (this.#registration!.leader !== null && this.view?.knowsCommitted === true),
    )
  }

  /** Lists the offsets on the disk of each running replica, and the leader epochs of their batches. */
  describe(): string {
    const { cluster } = this.cluster
    const logs = this.#registration!.replicas.map((id) => {
      const view = cluster.node(id)?.replicas?.partition(PARTITION)
      if (view == null) return `${id} is down`
      const { log } = view
      const batches = batchesIn(cluster.machine(id).disk, log.directory).map(
        (batch) =>
          `${plainRecordsOf(batch)
            .map(({ offset }) => offset)
            .join()}${batch.marker ?? ''}@${batch.epoch}`,
      )
      return `${id}${id === this.#leader ? ' leads' : ''} [${log.logStartOffset}, ${log.logEndOffset}) ${batches.join(' ')}`
    })
    return logs.join(' | ')
  }

  async #assign(replicas: readonly number[]): Promise<void> {
    await this.cluster.heal()
    await alterReassignments(this.cluster.kafka, [{ ...PARTITION, replicas }])
    await this.cluster.until(() => this.#registration!.replicas.join() === replicas.join())
    await this.cluster.heal()
  }
}
