/** Reads a partition's objects by the documented layout. It shares no code with the product, which it checks. */
import type { TierPartition } from '@kavka/controller'
import type { MemoryObjectStore } from '@kavka/testkit'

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

export type ManifestName = Pick<TierPartition, 'manifestVersion' | 'manifestAttempt'>

export function tierPrefixOf(clusterId: string, tierId: string): string {
  return `v1/${clusterId}/${tierId}/`
}

export function attemptNameOf({ manifestVersion, manifestAttempt }: ManifestName): string {
  return `${String(manifestVersion).padStart(12, '0')}-${manifestAttempt}/`
}

export function contentOf<Content>(bucket: MemoryObjectStore, key: string): Content | undefined {
  const text = bucket.peek(key)?.toString()
  return text === undefined ? undefined : (JSON.parse(text) as { content: Content }).content
}

/** `keyOf` locates an object by its name in the manifest. */
export function readManifest(
  bucket: MemoryObjectStore,
  state: ManifestName,
  keyOf: (name: string) => string,
): StoredTier {
  const chunks: StoredChunk[] = []
  const keys = new Set<string>()
  const visit = (key: string): void => {
    keys.add(key)
    const nodes = contentOf<{ nodes: Node[] }>(bucket, key)?.nodes ?? []
    for (const { name, height, startOffset, endOffset, sizeBytes, hasAborted, producersCrc32c } of nodes) {
      if (height > 0) {
        visit(keyOf(name))
        continue
      }
      chunks.push({ key: keyOf(`${name}.log`), startOffset, endOffset, sizeBytes })
      if (sizeBytes > 0) keys.add(keyOf(`${name}.log`))
      if (hasAborted === true) keys.add(keyOf(`${name}.aborted.json`))
      if (producersCrc32c !== null) keys.add(keyOf(`${name}.snapshot`))
    }
  }
  if (state.manifestVersion > 0) visit(keyOf(`${attemptNameOf(state)}manifest.json`))
  return { chunks, keys }
}
