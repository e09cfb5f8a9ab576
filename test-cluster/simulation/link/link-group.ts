/** X6: a group that runs in whichever cluster is writable, and resumes at the offsets that it finds there. */
import { cutOffsetOf } from '@kavka/controller'
import type { Client } from '../clients/client.ts'
import { pickIfAny } from '../operator/operator-load.ts'
import { ConsumerMember, ShareMember } from './group-members.ts'
import type { GroupType } from './group-members.ts'
import type { PartitionId } from './link-history.ts'
import { COMPACTED_TOPIC } from './link-load.ts'
import { readPartition } from './link-reader.ts'
import type { Site } from './site.ts'

export class LinkGroup {
  readonly #site: Site
  readonly #client: Client
  readonly #type: GroupType
  readonly #member: ConsumerMember | ShareMember
  /** Otherwise the group has offsets, but never a member. */
  readonly #joins: boolean
  /** Where the next read of each partition starts. */
  readonly #checked = new Map<string, number>()

  constructor(site: Site, type: GroupType) {
    this.#site = site
    this.#client = site.newClient(type)
    this.#type = type
    this.#member = type === 'share' ? new ShareMember(this.#client) : new ConsumerMember(this.#client)
    this.#joins = this.#client.random.below(2) === 0
  }

  /** In a standby cluster, the consumer only checks the records and the offsets. */
  async run(): Promise<void> {
    const site = this.#site
    const { random } = this.#client
    for (; ; await site.sleep(1_000 * random.unit())) {
      const isActive = !site.isStandby && site.writeStops.size === 0
      const id = pickIfAny(random, site.partitions)
      if (id === undefined) continue
      if (this.#joins) await this.#member.heartbeat(isActive)
      if (!site.writeStops.has('settle')) await this.visit(id, isActive)
    }
  }

  /** Returns null on failure, and -1 if the group has no offset. */
  committed(id: PartitionId): Promise<number | null> {
    return this.#member.committed(id)
  }

  async visit(id: PartitionId, consumes: boolean): Promise<void> {
    const { history, cluster, name } = this.#site
    const { lineage, rewinds } = history.of(id)
    const processed = lineage.processed[this.#type]
    const rewindCount = rewinds.length
    const raisesOffsets = this.#raisesOffsets(id)
    const offset = await this.committed(id)
    const leaderEpoch = (await this.#client.infoOf(id))?.leaderEpoch ?? -1
    // An isolated former leader still serves the replaced records. A consumer finds that out when it validates its
    // position (KIP-320). This one does not validate, so that the check sees the offsets as they are stored.
    if (leaderEpoch < (rewinds.at(-1)?.epoch ?? 0)) return this.#client.stale(id)
    const key = `${id.topicId}/${id.partition}/${rewindCount}`
    const content = await readPartition(this.#site, this.#client, id, this.#checked.get(key))
    this.#checked.set(key, Math.min(offset ?? 0, content?.endOffset ?? 0))
    if (offset === null || content === null || rewinds.length > rewindCount) return
    // A consumer that is out of range applies `auto.offset.reset`, which skips its backlog by default.
    const { startOffset } = content
    if (raisesOffsets && offset >= 0 && startOffset === history.of(id).copiedStartOffset && this.#raisesOffsets(id))
      cluster.world.judge('X6 OffsetIsInRange', offset >= startOffset, { name, ...id, offset, startOffset })
    // The group never sees a record that the cleaner has removed, but the other cluster may still have it.
    if (id.topic !== COMPACTED_TOPIC) {
      // A link raises the offsets before it repeats a deletion of its source, so it can still serve those records.
      const record = cluster.image.links.topics.get(id.topicId)?.partitions.get(id.partition)
      const deletedEnd =
        record !== undefined && cutOffsetOf(record) === null
          ? Math.min(record.groupStartOffset, lineage.trimmedOffset)
          : 0
      const skipped = content.records.find(
        (one) =>
          one.offset >= deletedEnd &&
          one.offset < offset &&
          !processed.has(one.value) &&
          !cluster.world.exempts(lineage.electionExemptionAt(one.offset)),
      )
      cluster.world.judge('X6 OffsetSkipsNothing', skipped === undefined, {
        name,
        type: this.#type,
        ...id,
        offset,
        skipped,
        rewinds,
      })
    }
    if (!consumes || this.#site.isStandby || content.endOffset <= offset) return
    for (const one of lineage.written) if (one.offset < content.startOffset) processed.add(one.value)
    for (const { value } of content.records) processed.add(value)
    await this.#member.commit(id, content.endOffset, content.lastEpoch)
  }

  /** Before the cutover, the log start offset can rise between the two requests. */
  #raisesOffsets({ topicId, partition }: PartitionId): boolean {
    const { cluster } = this.#site
    const images = [cluster.image, ...cluster.nodeIds.flatMap((id) => cluster.node(id)?.loader?.publishedImage ?? [])]
    return (
      this.#type === 'consumer' &&
      images.every(({ links }) => {
        const topic = links.topics.get(topicId)
        return topic?.partitions.get(partition)?.state === 'writable'
      })
    )
  }
}
