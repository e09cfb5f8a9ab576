/** Copies the objects that a restored tier inherits to its own prefix, after which it does not need the source. */
import { success } from '@kavka/kernel'
import type { TopicFromBackup } from '@kavka/controller'
import {
  blocksOf,
  ChunkSuffix,
  encodeChecked,
  inheritedLocations,
  isChunk,
  isLost,
  manifestName,
  partitionPrefix,
  StoredPartition,
  visitNodes,
} from '@kavka/tiering'
import type { Chunk, ManifestNode, Outcome } from '@kavka/tiering'
import { allDone, DONE, problem } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { ownBucket } from '../stored/stored-backup.ts'

export class TierCopy {
  readonly #context: BackupContext
  readonly #topic: TopicFromBackup
  readonly #partition: number
  readonly #stored: StoredPartition
  readonly #isWanted: () => boolean

  constructor(context: BackupContext, topic: TopicFromBackup, partition: number, isWanted: () => boolean) {
    this.#context = context
    this.#topic = topic
    this.#partition = partition
    this.#isWanted = isWanted
    const prefix = partitionPrefix(context.clusterId, topic.tierId, partition)
    this.#stored = new StoredPartition(ownBucket(context), prefix, (name) =>
      inheritedLocations(context, { topicId: topic.topicId, partition }, name),
    )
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
    const readPage = async (name: string) =>
      (await this.#probe(name)).ok ? success({ nodes: [] }) : this.#stored.readPage(name)
    const copyFrom = (offset: number) =>
      visitNodes(manifest.value.nodes, readPage, offset, (node) => this.#copyNode(node))
    const all = await copyFrom(tier!.startOffset)
    const hasLostObject = !all.ok && 'kind' in all.error && isLost(all.error)
    return hasLostObject && startOffset > tier!.startOffset ? copyFrom(startOffset) : all
  }

  async #copyNode(node: ManifestNode): Work {
    const stored = this.#stored
    const { name } = node
    if (!isChunk(node)) return this.#copy(name, async () => jsonParts(await stored.readPage(name)))
    const producers = async (): Outcome<Buffer[]> => {
      const read = await stored.producers(node)
      return read.ok ? success([read.value!]) : read
    }
    return allDone([
      ...(node.blocks.length > 0 ? [this.#copy(name + ChunkSuffix.records, () => this.#records(node))] : []),
      ...(node.hasAborted
        ? [this.#copy(name + ChunkSuffix.aborted, async () => jsonParts(await stored.aborted(node)))]
        : []),
      ...(node.producersCrc32c === null ? [] : [this.#copy(name + ChunkSuffix.producers, producers)]),
    ])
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
    if (!this.#isWanted()) return problem('the partition has another leader')
    return parts.ok ? this.#stored.bucket.put(this.#stored.prefix + name, parts.value) : parts
  }

  #probe(name: string): Outcome<void> {
    return this.#stored.bucket.probe(this.#stored.prefix + name, 1)
  }
}

function jsonParts(read: Awaited<Outcome<object>>): Awaited<Outcome<Buffer[]>> {
  return read.ok ? success([encodeChecked(read.value)]) : read
}
