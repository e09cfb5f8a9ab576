/**
 * The metadata of a task's committed offsets has one entry for each store that has written its changelog: the first
 * offset that a restore needs. Earlier records can be purged, and a changelog without that offset has lost state.
 */
import type { OffsetToCommit } from '@kavka/client'
import { decodeCommitMetadata, encodeCommitMetadata } from '../../task/commit-metadata.ts'

const SUFFIX = ':log'

/** By store. */
export function neededOffsetsIn(offsets: readonly OffsetToCommit[]): Map<string, number> {
  const needed = new Map<string, number>()
  for (const { metadata = '' } of offsets) {
    for (const [name, offset] of decodeCommitMetadata(metadata).entries) {
      if (!name.endsWith(SUFFIX)) continue
      const store = name.slice(0, -SUFFIX.length)
      needed.set(store, Math.max(offset, needed.get(store) ?? 0))
    }
  }
  return needed
}

/** Also removes the entries of stores that the topology no longer has. */
export function withNeededOffsets(offset: OffsetToCommit, needed: ReadonlyMap<string, number>): OffsetToCommit {
  const metadata = decodeCommitMetadata(offset.metadata ?? '')
  const entries = new Map([...metadata.entries].filter(([name]) => !name.endsWith(SUFFIX)))
  if (needed.size === 0 && entries.size === metadata.entries.size) return offset
  for (const [store, first] of needed) entries.set(store + SUFFIX, first)
  return { ...offset, metadata: encodeCommitMetadata({ ...metadata, entries }) }
}
