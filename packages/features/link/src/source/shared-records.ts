/** Finds and compares the newest records that the source and the copy have at the same offsets. */
import { readBatches } from '@kavka/client'
import type { PartitionSource } from '@kavka/client'
import { recordsOf } from '@kavka/protocol'
import type { LogRecord } from '@kavka/protocol'
import { isSameRecord } from '../same-record.ts'
import { withCurrentFormat } from './legacy-messages.ts'

/** A number is an offset with different records. `unknown`: no offset has a record in both clusters. */
type Verdict = 'same' | 'unknown' | number

export interface ComparedCopy {
  /** The records of the batch at this offset. */
  readonly batchAt: (offset: number) => Promise<readonly LogRecord[]>
  /** The search ends when this is false. */
  readonly isCurrent: () => boolean
}

const READ = { isolation: 'read_uncommitted', bytesMax: 256 << 10 } as const
const FIRST_WINDOW_OFFSETS = 64
/** The search is not throttled. */
const READS_MAX = 64
const BATCHES_PER_WINDOW_MAX = 256

/** Compaction can have removed the last records, so the search goes back in growing windows. */
export async function compareNewest(
  source: PartitionSource,
  copy: ComparedCopy,
  { startOffset, endOffset }: { readonly startOffset: number; readonly endOffset: number },
): Promise<Verdict> {
  let [end, reads] = [endOffset, 0]
  for (let width = FIRST_WINDOW_OFFSETS; end > startOffset && reads < READS_MAX; width *= 2) {
    const start = Math.max(startOffset, end - width)
    let newest: Buffer[] = []
    for (let offset = start; offset < end && reads++ < READS_MAX && copy.isCurrent();) {
      const { batches, nextOffset } = await readBatches(source, offset, READ)
      const below = batches.filter(({ lastOffset }) => lastOffset < end).map(({ bytes }) => bytes)
      newest = [...newest, ...below].slice(-BATCHES_PER_WINDOW_MAX)
      offset = nextOffset > offset ? nextOffset : end
    }
    for (const batch of newest.toReversed()) {
      const verdict = await compareBatch(copy, batch)
      if (verdict !== 'unknown') return verdict
    }
    end = start
  }
  return 'unknown'
}

export async function compareBatch(copy: ComparedCopy, sourceBatch: Buffer): Promise<Verdict> {
  const converted = withCurrentFormat(sourceBatch)
  const theirs = converted.ok && converted.value.length > 0 ? recordsOf(converted.value, 0) : null
  if (theirs?.ok !== true || theirs.value.length === 0 || !copy.isCurrent()) return 'unknown'
  const ours = await copy.batchAt(theirs.value.at(-1)!.offset)
  const byOffset = new Map(ours.map((record) => [record.offset, record]))
  const shared = theirs.value.filter(({ offset }) => byOffset.has(offset))
  if (shared.length === 0) return 'unknown'
  return shared.find((record) => !isSameRecord(record, byOffset.get(record.offset)!))?.offset ?? 'same'
}
