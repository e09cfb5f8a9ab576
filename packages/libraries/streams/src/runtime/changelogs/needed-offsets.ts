/**
 * The metadata of a task's committed offsets has one entry for each store that has written its changelog: the first
 * offset that a restore needs. Earlier records can be purged, and a changelog without that offset has lost state.
 */
import type { OffsetToCommit } from '@kavka/client'
import { storeTagOf } from '../../state/store-tag.ts'
import { decodeCommitMetadata, encodeCommitMetadata } from '../../task/commit-metadata.ts'

const SUFFIX = ':l'

export function neededOffsetOf(store: string, offsets: readonly OffsetToCommit[]): number | undefined {
  const entry = storeTagOf(store) + SUFFIX
  const needed = offsets.flatMap(({ metadata = '' }) => decodeCommitMetadata(metadata).entries.get(entry) ?? [])
  return needed.length === 0 ? undefined : Math.max(...needed)
}

/** Also removes the entries of stores that the topology no longer has. */
export function withNeededOffsets(offset: OffsetToCommit, needed: ReadonlyMap<string, number>): OffsetToCommit {
  const metadata = decodeCommitMetadata(offset.metadata ?? '')
  const entries = new Map([...metadata.entries].filter(([name]) => !name.endsWith(SUFFIX)))
  if (needed.size === 0 && entries.size === metadata.entries.size) return offset
  for (const [store, first] of needed) entries.set(storeTagOf(store) + SUFFIX, first)
  return { ...offset, metadata: encodeCommitMetadata({ ...metadata, entries }) }
}
