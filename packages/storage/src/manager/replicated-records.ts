/** Proves that a live replica has every record of a log that no partition serves, by comparing the bytes. */
import type { FileSystem } from '@kavka/kernel'
import { BATCH_HEADER_BYTES, batchBaseOffset, batchLeaderEpoch } from '@kavka/protocol'
import type { MissingBatches, ReplicaBatches } from '../partition-log.ts'
import { inactiveLogAt } from './inactive-logs.ts'
import type { InactiveLog } from './inactive-logs.ts'

/** Includes the output of an interrupted compaction or repair, such as `.log.swap`. */
const SEGMENT_FILE = /\.log(\.|$)/

/** Reads from the leader of the log's partition. */
export type ReadLeader = (
  log: Pick<InactiveLog, 'topicId' | 'partition'>,
  wanted: MissingBatches,
) => Promise<ReplicaBatches>

/**
 * Returns false if any byte of a segment file is not in the leader's log, whatever the cause. Records that the leader
 * has deleted or compacted count as missing, because this log may have other records at their offsets. Throws file
 * system errors.
 */
export async function isReplicated(fs: FileSystem, directory: string, readLeader: ReadLeader): Promise<boolean> {
  const paths = fs.list(directory).map((name) => `${directory}/${name}`)
  // A node creates no subdirectory here, so its content is unknown.
  if (paths.some((path) => fs.isDirectory(path))) return false
  const segments = paths.filter((path) => SEGMENT_FILE.test(path.slice(directory.length)) && fs.sizeBytes(path) > 0)
  if (segments.length === 0) return true
  const log = inactiveLogAt(fs, directory)
  if (log === null) return false
  // The oldest segment is the most likely to be deleted, and the newest to differ. Both end the comparison early.
  const [oldest, ...others] = segments.toSorted()
  for (const path of [oldest!, ...others.toReversed()])
    if (!(await hasSegment(fs, path, (wanted) => readLeader(log, wanted)))) return false
  return true
}

async function hasSegment(
  fs: FileSystem,
  path: string,
  read: (wanted: MissingBatches) => Promise<ReplicaBatches>,
): Promise<boolean> {
  const sizeBytes = fs.sizeBytes(path)
  for (let position = 0; position < sizeBytes;) {
    const header = await bytesAt(fs, path, position, BATCH_HEADER_BYTES)
    if (header.length < BATCH_HEADER_BYTES) return false
    const [firstOffset, epoch] = [batchBaseOffset(header, 0), batchLeaderEpoch(header, 0)]
    if (!Number.isSafeInteger(firstOffset) || firstOffset < 0 || epoch < 0) return false
    const theirs = await read({ firstOffset, endOffset: Number.MAX_SAFE_INTEGER, leaderEpochs: [epoch] })
    if (theirs.kind !== 'batches' || theirs.records.length === 0) return false
    const expected = theirs.records.subarray(0, sizeBytes - position)
    if (!expected.equals(await bytesAt(fs, path, position, expected.length))) return false
    position += expected.length
  }
  return true
}

/** No file stays open during a request, because the operator may remove the directory to free its space. */
async function bytesAt(fs: FileSystem, path: string, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length)
  const file = fs.open(path, 'read')
  try {
    return bytes.subarray(0, await file.read(bytes, 0, length, position))
  } finally {
    file.close()
  }
}
