/** Reads a partition's objects by the documented layout. It shares no code with the product, which it checks. */
import type { TierPartition } from '@kavka/controller'
import type { MemoryObjectStore } from '@kavka/testkit'
import { CLUSTER_ID } from '../node/node-configuration.ts'

export interface StoredChunk {
  /** The key of the `.log` object, which is absent if the chunk has no records. */
  readonly key: string
  readonly startOffset: number
  readonly endOffset: number
  readonly sizeBytes: number
}

export interface StoredTier {
  readonly chunks: readonly StoredChunk[]
  /** Every object that the manifest leads to, including the manifest. */
  readonly keys: ReadonlySet<string>
}

interface Node extends Omit<StoredChunk, 'key'> {
  readonly name: string
  readonly height: number
  readonly hasAborted?: boolean
  readonly producersCrc32c?: number | null
}

export function tierPrefixOf(tierId: string): string {
  return `v1/${CLUSTER_ID}/${tierId}/`
}

export function partitionPrefixOf({ tierId, partition }: Pick<TierPartition, 'tierId' | 'partition'>): string {
  return `${tierPrefixOf(tierId)}${partition}/`
}

export function attemptPrefixOf(state: TierPartition): string {
  return `${partitionPrefixOf(state)}${String(state.manifestVersion).padStart(12, '0')}-${state.manifestAttempt}/`
}

export function readTier(bucket: MemoryObjectStore, state: TierPartition): StoredTier {
  const prefix = partitionPrefixOf(state)
  const chunks: StoredChunk[] = []
  const keys = new Set<string>()
  const visit = (key: string): void => {
    keys.add(key)
    const text = bucket.peek(key)?.toString()
    const nodes = text === undefined ? [] : (JSON.parse(text) as { content: { nodes: Node[] } }).content.nodes
    for (const { name, height, startOffset, endOffset, sizeBytes, hasAborted, producersCrc32c } of nodes) {
      if (height > 0) {
        visit(prefix + name)
        continue
      }
      chunks.push({ key: `${prefix}${name}.log`, startOffset, endOffset, sizeBytes })
      if (sizeBytes > 0) keys.add(`${prefix}${name}.log`)
      if (hasAborted === true) keys.add(`${prefix}${name}.aborted.json`)
      if (producersCrc32c !== null) keys.add(`${prefix}${name}.snapshot`)
    }
  }
  if (state.manifestVersion > 0) visit(`${attemptPrefixOf(state)}manifest.json`)
  return { chunks, keys }
}
