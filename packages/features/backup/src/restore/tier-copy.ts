/** Copies the objects that a restored tier inherits to its own prefix, after which it does not need the source. */
import { success } from '@kavka/kernel'
import type { TopicFromBackup } from '@kavka/controller'
import {
  blocksOf,
  ChunkSuffix,
  dropLostNode,
  encodeChecked,
  inheritedLocations,
  isChunk,
  isInheriting,
  isLost,
  manifestName,
  MissingObjectSearch,
  objectsOf,
  partitionPrefix,
  StoredPartition,
  visitNodes,
} from '@kavka/tiering'
import type { Chunk, ManifestNode, Outcome } from '@kavka/tiering'
import type { PartitionView } from '@kavka/replication'
import { DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { ownBucket } from '../stored/stored-backup.ts'
import { isLostObject, PartitionLosses } from './restore-losses.ts'

export class TierCopy {
  readonly #context: BackupContext
  readonly #topic: TopicFromBackup
  readonly #partition: number
  readonly #stored: StoredPartition
  readonly #view: PartitionView
  readonly #losses: PartitionLosses

  constructor(context: BackupContext, view: PartitionView, topic: TopicFromBackup) {
    const { partition } = view.topicPartition
    this.#context = context
    this.#view = view
    this.#topic = topic
    this.#partition = partition
    this.#losses = new PartitionLosses(context, topic.restoreId, view.topicPartition)
    const prefix = partitionPrefix(context.clusterId, topic.tierId, partition)
    this.#stored = new StoredPartition(ownBucket(context), prefix, (name) =>
      inheritedLocations(context, { topicId: topic.topicId, partition }, name),
    )
  }

  get isWanted(): boolean {
    return this.#view.role === 'leader' && isInheriting(this.#context.image(), this.#topic.topicId, this.#partition)
  }

  /** Runs before the topic serves, because a consumer would stall at a missing object until the copy reaches it. */
  async dropMissing(): Work {
    const { tier, startOffset: endOffset } = this.#topic.partitions[this.#partition]!
    if (tier === null || !this.#losses.areAllowed || !this.isWanted) return DONE
    const { url, prefix } = this.#topic.tierOrigins[0]!
    const origin = { bucket: this.#context.bucketAt(url), prefix: `${prefix}${this.#partition}/` }
    const search = new MissingObjectSearch<null>(origin)
    const objects = new StoredPartition(origin.bucket, origin.prefix, (name) =>
      inheritedLocations(this.#context, { topicId: this.#topic.topicId, partition: this.#partition }, name).slice(1),
    )
    const added = await search.add({ owner: null, objects, startOffset: tier.startOffset, endOffset }, tier)
    const missing = added.ok ? await search.finish() : added
    if (!missing.ok) return missing
    for (const { node, key, content } of missing.value) {
      const dropped =
        node === null ? DONE : await this.#drop(node, key.slice(origin.prefix.length), content === 'producers')
      if (!dropped.ok) return dropped
    }
    return DONE
  }

  /** Restore points can use records that are deleted by now. DeleteRecords is still the way past a lost object. */
  async run(): Work {
    const { tier, startOffset: endOffset } = this.#topic.partitions[this.#partition]!
    const state = this.#context.image().tiers.byId.get(this.#topic.tierId)?.partitions.get(this.#partition)
    const startOffset = state?.startOffset ?? 0
    const manifest = await this.#stored.manifest(tier)
    if (!manifest.ok) return isLost(manifest.error) && startOffset >= endOffset ? DONE : manifest
    const copied = await this.#copy(manifestName(tier!), async () => jsonParts(manifest))
    if (!copied.ok) return copied
    // A page is copied after its content, so a repetition skips the content of the pages that exist.
    const readPage = async (name: string) => {
      const page = (await this.#probe(name)).ok ? success({ nodes: [] }) : await this.#stored.readPage(name)
      return !page.ok && this.#losses.maySkip(page.error) ? success({ nodes: [] }) : page
    }
    const copyFrom = (offset: number) =>
      visitNodes(manifest.value.nodes, readPage, offset, (node) => this.#copyNode(node))
    const all = await copyFrom(tier!.startOffset)
    const hasLostObject = !all.ok && isLostObject(all.error)
    return hasLostObject && startOffset > tier!.startOffset ? copyFrom(startOffset) : all
  }

  async #copyNode(node: ManifestNode): Work {
    const stored = this.#stored
    const { name } = node
    const producers = async (chunk: Chunk): Outcome<Buffer[]> => {
      const read = await stored.producers(chunk)
      return read.ok ? success([read.value!]) : read
    }
    const read = async (object: string): Outcome<Buffer[]> => {
      if (!isChunk(node)) return jsonParts(await stored.readPage(object))
      if (object === name + ChunkSuffix.records) return this.#records(node)
      return object === name + ChunkSuffix.aborted ? jsonParts(await stored.aborted(node)) : producers(node)
    }
    const objects = objectsOf(node)
    const copies = await Promise.all(objects.map((object) => this.#copy(object, () => read(object))))
    for (const [index, copied] of copies.entries()) {
      const object = objects[index]!
      const isSkipped = !copied.ok && this.#losses.maySkip(copied.error)
      const done = isSkipped ? await this.#drop(node, object, object === name + ChunkSuffix.producers) : copied
      if (!done.ok) return done
    }
    return DONE
  }

  async #drop(node: ManifestNode, object: string, isSnapshot: boolean): Work {
    const key = `${this.#topic.tierOrigins[0]!.prefix}${this.#partition}/${object}`
    const startOffset = Math.max(node.startOffset, this.#topic.partitions[this.#partition]!.tier!.startOffset)
    const reported = await this.#losses.report({
      key,
      startOffset,
      endOffset: isSnapshot ? startOffset : node.endOffset,
    })
    return reported.ok ? dropLostNode(this.#context, this.#view, this.#stored, { node, isSnapshot }) : reported
  }

  async #records(chunk: Chunk): Outcome<Buffer[]> {
    await this.#context.uploads.throttle(chunk.sizeBytes)
    const parts: Buffer[] = []
    for (const read of await Promise.all(blocksOf(chunk).map((located) => this.#stored.records(located)))) {
      if (!read.ok) return read
      parts.push(read.value)
    }
    return success(parts)
  }

  async #copy(name: string, read: () => Outcome<Buffer[]>): Work {
    const found = await this.#probe(name)
    if (found.ok || !isLost(found.error)) return found
    const parts = await read()
    if (!this.isWanted) return problem('the partition has another leader')
    return parts.ok ? this.#stored.bucket.put(this.#stored.prefix + name, parts.value) : parts
  }

  #probe(name: string): Outcome<void> {
    return this.#stored.bucket.probe(this.#stored.prefix + name, 1)
  }
}

function jsonParts(read: Awaited<Outcome<object>>): Awaited<Outcome<Buffer[]>> {
  return read.ok ? success([encodeChecked(read.value)]) : read
}
