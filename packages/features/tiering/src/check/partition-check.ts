/**
 * Checks one partition, a page of its listing at a time. The names of chunks sort like their offsets, so each page
 * covers a run of chunks. The listing only saves requests: an object that it lacks is requested before it is reported.
 */
import { pushAll, success } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import type { Outcome } from '../bucket/bucket.ts'
import { partitionPrefix } from '../bucket/layout.ts'
import { CHUNK_BYTES, isChunk, objectsOf, sizeOf } from '../manifest/manifest.ts'
import type { Chunk } from '../manifest/manifest.ts'
import type { CheckContext, LostObject } from './check-context.ts'
import { checkChunk } from './chunk-check.ts'
import { LiveManifest } from './live-manifest.ts'
import { sweepOrphans } from './orphans.ts'

const CONCURRENT_CHUNKS_MAX = 16

export interface CheckedPartition {
  readonly topic: string
  readonly isInTrash: boolean
  readonly tierId: Uuid
  readonly partition: number
}

export interface PartitionPosition {
  readonly offset: number
  /** The end of the uploads when the check of the partition began, so that a busy leader cannot prolong it. */
  readonly endOffset: number
  readonly token: string | null
}

export class PartitionCheck {
  readonly #context: CheckContext
  readonly #subject: CheckedPartition
  readonly #prefix: string
  readonly #manifest: LiveManifest
  readonly #endOffset: number
  #offset: number
  #token: string | null

  constructor(context: CheckContext, subject: CheckedPartition, from: PartitionPosition | null) {
    const { tierId, partition } = subject
    const state = () => context.image().tiers.byId.get(tierId)?.partitions.get(partition) ?? null
    this.#context = context
    this.#subject = subject
    this.#prefix = partitionPrefix(context.clusterId, tierId, partition)
    this.#manifest = new LiveManifest(context, this.#prefix, state)
    this.#endOffset = from?.endOffset ?? state()?.endOffset ?? 0
    this.#offset = from?.offset ?? 0
    this.#token = from?.token ?? null
  }

  /** Always makes progress. Returns the position at which to continue, or null at the end of the partition. */
  async run(): Outcome<PartitionPosition | null> {
    const context = this.#context
    const prefix = this.#prefix
    do {
      const page = await context.bucket.list(prefix, this.#token ?? undefined)
      if (!page.ok) return page
      const { next } = page.value
      const objects = page.value.objects.filter(({ key }) => key.startsWith(prefix))
      const readable = objects.filter(({ isArchived }) => isArchived !== true)
      const listed = new Map(readable.map(({ key, size }) => [key.slice(prefix.length), size]))
      const lastName = next === undefined ? null : (objects.at(-1)?.key.slice(prefix.length) ?? '')
      const isCovered = await this.#checkChunks(listed, lastName)
      if (!isCovered.ok) return isCovered
      if (!isCovered.value) break
      const swept = await sweepOrphans(context, prefix, this.#manifest, objects)
      if (!swept.ok) return swept
      if (next === undefined) return success(null)
      this.#token = next
    } while (!context.isDue())
    return success({ offset: this.#offset, endOffset: this.#endOffset, token: this.#token })
  }

  /** Checks the chunks up to `lastName`, or all of them. Returns false if the response is due first. */
  async #checkChunks(listed: ReadonlyMap<string, number>, lastName: string | null): Outcome<boolean> {
    const context = this.#context
    do {
      const chunks = await this.#nextChunks(lastName)
      if (!chunks.ok) return chunks
      if (chunks.value.length === 0) return success(true)
      const results = await Promise.all(chunks.value.map((chunk) => checkChunk(context, this.#prefix, chunk, listed)))
      const suspects: LostObject[] = []
      for (const result of results) {
        if (!result.ok) return result
        pushAll(suspects, result.value)
      }
      const confirmed = await this.#confirm(suspects)
      if (!confirmed.ok) return confirmed
      context.found.objects += chunks.value.flatMap((chunk) => objectsOf(chunk)).length
      context.found.sizeBytes += sizeOf(chunks.value)
    } while (!context.isDue())
    return success(false)
  }

  /** Advances the offset, and reports the lost manifest or pages that it skips. */
  async #nextChunks(lastName: string | null): Outcome<Chunk[]> {
    const chunks: Chunk[] = []
    const isFull = (): boolean =>
      chunks.length >= CONCURRENT_CHUNKS_MAX || (this.#context.verify && sizeOf(chunks) >= CHUNK_BYTES)
    while (!isFull()) {
      this.#offset = Math.max(this.#offset, this.#manifest.state?.startOffset ?? 0)
      if (this.#offset >= this.#endOffset) break
      const path = await this.#manifest.pathTo(this.#offset)
      if (!path.ok) return path
      const { lost, nodes } = path.value
      const node = nodes.at(-1)
      if (lost !== null) {
        this.#report(lost)
        this.#offset = lost.content === 'manifest' ? this.#endOffset : lost.endOffset
        continue
      }
      if (node === undefined || !isChunk(node) || (lastName !== null && node.name > lastName)) break
      chunks.push(node)
      this.#offset = node.endOffset
    }
    return success(chunks)
  }

  /** Retention may have deleted the objects since the manifest was read. */
  async #confirm(suspects: readonly LostObject[]): Outcome<void> {
    if (suspects.length === 0) return success(undefined)
    const refreshed = await this.#manifest.refresh()
    if (!refreshed.ok) return refreshed
    for (const suspect of suspects) {
      const path = await this.#manifest.pathTo(suspect.startOffset)
      if (!path.ok) return path
      const { lost, nodes } = path.value
      if (lost !== null || nodes.some((node) => objectsOf(node).includes(suspect.name))) this.#report(suspect)
    }
    return success(undefined)
  }

  /** Offsets below the log start offset are deleted, so an object that has only those is no loss. */
  #report({ name, ...lost }: LostObject): void {
    const { topic, isInTrash, partition } = this.#subject
    const startOffset = Math.max(lost.startOffset, this.#manifest.state?.startOffset ?? Infinity)
    if (startOffset < lost.endOffset)
      this.#context.found.faults.push({ ...lost, topic, isInTrash, partition, key: this.#prefix + name, startOffset })
  }
}
