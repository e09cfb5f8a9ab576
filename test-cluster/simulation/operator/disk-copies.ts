/** Finds the intact copies of the clients' batches by their bytes, in any file of any host. */
import { dirname } from 'node:path/posix'
import { batchProducerId } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import { COPY_PREFIX } from '../backup/backup-load.ts'
import { validBatchesOf } from '../node/shadow-log.ts'
import { BATCH_MARK } from './ledger.ts'
import type { Batch } from './ledger.ts'

export interface Copy {
  readonly node: NodeId
  readonly path: string
  /** The position of the batch in the file. */
  readonly at: number
  readonly batch: Batch
  readonly base: number
  readonly leaderEpoch: number
}

/** Stands for the node of a copy that is in the bucket. */
export const BUCKET = 0 as NodeId

/** The broker assigns the base offset (8 bytes) and the leader epoch (4 bytes). The length is between them. */
const LENGTH_AT = 8
const LEADER_EPOCH_AT = 12
const MAGIC_AT = 16
/** Files that only wait for `file.delete.delay.ms`. */
const DISCARDED = /-delete\/|\.deleted$/

export function* filesIn(disk: MemoryFileSystem, directory = ''): Iterable<string> {
  for (const name of disk.list(directory || '/')) {
    const path = `${directory}/${name}`
    if (disk.isDirectory(path)) yield* filesIn(disk, path)
    else yield path
  }
}

export function isUploaded({ node }: Copy): boolean {
  return node === BUCKET
}

export function isDiscarded(path: string): boolean {
  return DISCARDED.test(path)
}

/** False for a stray directory, for records that were set aside, and for an unfinished move. */
export function isOfReplica({ path }: Copy): boolean {
  return /-(\d+|trash)\/[^/]+$/.test(path)
}

/** True if the copy's log has a later transaction marker of the same producer. */
export function hasMarker(disk: MemoryFileSystem, { path, batch, base }: Copy): boolean {
  const producerId = batchProducerId(batch.bytes, 0)
  return [...filesIn(disk, dirname(path))]
    .flatMap((file) => (file.endsWith('.log') ? validBatchesOf(disk.peek(file)) : []))
    .some((one) => one.marker !== undefined && one.producerId === producerId && one.base > base)
}

export function* copiesOn(node: NodeId, disk: MemoryFileSystem, batches: readonly Batch[]): Iterable<Copy> {
  for (const path of filesIn(disk)) {
    // A topic from a restore point is not part of its source's lineage.
    if (path.includes(COPY_PREFIX)) continue
    if (!isDiscarded(path) && !path.endsWith('index')) yield* copiesIn(node, path, disk.peek(path), batches)
  }
}

export function* copiesIn(node: NodeId, path: string, content: Buffer, batches: readonly Batch[]): Iterable<Copy> {
  for (const { 1: number, index } of content.toString('latin1').matchAll(BATCH_MARK)) {
    const batch = batches[Number(number)]
    if (batch === undefined) continue
    const at = index - batch.markAt
    if (!isIntact(content, at, batch.bytes)) continue
    const base = Number(content.readBigInt64BE(at))
    yield { node, path, at, batch, base, leaderEpoch: content.readInt32BE(at + LEADER_EPOCH_AT) }
  }
}

function isIntact(content: Buffer, at: number, sent: Buffer): boolean {
  return (
    at >= 0 &&
    at + sent.length <= content.length &&
    content.readInt32BE(at + LENGTH_AT) === sent.readInt32BE(LENGTH_AT) &&
    sent.compare(content, at + MAGIC_AT, at + sent.length, MAGIC_AT) === 0
  )
}
