import { rangeOfPrefix } from './disk.ts'
import type { Disk, DiskWrite } from './disk.ts'
import type { CellCache } from './cell-cache.ts'
import type { StoreSpec } from './store-spec.ts'

/** How much of its changelog partition a store on disk contains. */
export interface Checkpoint {
  /** The next offset to restore. */
  readonly offset: number
  readonly topicId: string
  /** When the store reached the offset, on the wall clock. */
  readonly reachedMs: number
  /** The offset at which the store began to restore. It lacks earlier records. Default: 0. */
  readonly firstOffset?: number
  /** Only a global table has it, in place of `offset`: the next offset of each partition. */
  readonly partitionOffsets?: readonly number[]
}

export interface StoredCheckpoint {
  readonly task: string
  readonly store: string
  readonly layout: string
  /** Missing while the store is being deleted. */
  readonly checkpoint?: Checkpoint
}

const CHECKPOINTS = 'c'
const CELLS = 'd'

export function cellPrefixOf(task: string, store: string): string {
  return `${CELLS}${task}\0${store}\0`
}

/** Cells that were written under another layout cannot be read, so such a store is restored again. */
export function layoutOf(spec: StoreSpec): string {
  return 'retentionMs' in spec ? `${spec.kind} ${spec.retentionMs} ${spec.indexedByTime === true}` : spec.kind
}

function keyOf(task: string, store: string): string {
  return `${CHECKPOINTS}${task}\0${store}`
}

export function checkpointWrite(stored: StoredCheckpoint): DiskWrite {
  return [keyOf(stored.task, stored.store), JSON.stringify(stored)]
}

/** Those of one task, or of all. */
export async function readCheckpoints(disk: Disk, task?: string): Promise<StoredCheckpoint[]> {
  const found: StoredCheckpoint[] = []
  for await (const [, json] of disk.scan(rangeOfPrefix(task === undefined ? CHECKPOINTS : keyOf(task, '')))) {
    found.push(JSON.parse(json))
  }
  return found
}

/** The checkpoint is invalidated first and removed last, so that the next start completes an interrupted deletion. */
export async function deleteStore(disk: Disk, cache: CellCache, task: string, store: string): Promise<void> {
  await disk.write([checkpointWrite({ task, store, layout: '' })])
  await disk.clear(rangeOfPrefix(cellPrefixOf(task, store)))
  cache.evict(cellPrefixOf(task, store))
  await disk.write([[keyOf(task, store), null]])
}
