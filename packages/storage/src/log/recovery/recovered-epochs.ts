/** Takes leader epochs from the batches that recovery reads. No checksum covers them, or the checkpointed history. */
import type { Offset } from '@kavka/protocol'
import type { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { LeaderEpochs } from '../epochs/leader-epochs.ts'
import { noteEpoch } from '../epochs/missing-epochs.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { LoadPorts } from './load-options.ts'

/**
 * A batch overrides the checkpoint, unless the previous batch confirms that its epoch is too low. Such an epoch would
 * make a replica repeat the truncation of a cluster link's cutover.
 */
export function epochRecorder(
  epochs: LeaderEpochs,
  segments: SegmentList,
  ports: LoadPorts,
): (batch: BatchView) => void {
  const checkpoint = new LeaderEpochs(epochs.entries)
  return (batch) => {
    const offset = batch.baseOffset as Offset
    const floor = checkpoint.epochOf((offset - 1) as Offset)
    if (floor === null || batch.leaderEpoch < 0 || batch.leaderEpoch >= floor) return noteEpoch(epochs, batch)
    if (epochBefore(offset, segments, ports) === floor) return void epochs.assign(checkpoint.epochOf(offset)!, offset)
    checkpoint.clear()
    noteEpoch(epochs, batch)
  }
}

/** Recovery may read only an empty active segment, which cannot correct a last epoch that is too low in the file. */
export function raiseToSealedEpoch(epochs: LeaderEpochs, segments: SegmentList, { files }: LoadPorts): void {
  const { active } = segments
  const sealed = segments.all.findLast(({ sizeBytes }) => sizeBytes > 0)
  if (sealed === undefined || sealed === active) return
  const lastOffset = active.baseOffset - 1
  const range = { start: sealed.indexes.offsets.positionFor(lastOffset), end: sealed.sizeBytes }
  walkBatches(files.file(sealed.logPath), range, (batch) => {
    if (batch.lastOffset === lastOffset && batch.leaderEpoch > (epochs.latest ?? Infinity)) noteEpoch(epochs, batch)
    return null
  })
}

/** Reads the segment from its start, because its indexes are not verified yet. */
function epochBefore(offset: number, segments: SegmentList, { files }: LoadPorts): number {
  const path = segments.all.findLast(({ baseOffset }) => baseOffset < offset)?.logPath
  let epoch = -1
  if (path === undefined) return epoch
  const file = files.file(path)
  walkBatches(file, { start: 0, end: file.sizeBytes() }, (batch) => {
    if (batch.baseOffset >= offset) return 'stop'
    epoch = batch.leaderEpoch
    return null
  })
  return epoch
}
