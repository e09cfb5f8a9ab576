/** The leader epochs read from a log's checkpoint file. */
import { walkBatches } from '../batches/walk-batches.ts'
import { readWithFillerIfExists } from '../../files/bad-block-file.ts'
import { parseLeaderEpochs } from '../../files/checkpoint-text.ts'
import { LEADER_EPOCH_FILE } from '../epochs/leader-epoch-file.ts'
import { LeaderEpochs } from '../epochs/leader-epochs.ts'
import type { Segment } from '../segment/segment.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'

export interface KnownEpochs {
  /** Empty if the file is missing or invalid. `withEpochsFrom` then recovers the epochs from the batches. */
  readonly epochs: LeaderEpochs
  /** The file content, or an empty string if it is missing. */
  readonly text: string
}

export function loadEpochs({ directory, shutdown }: LoadOptions, { fs, logger }: LoadPorts): KnownEpochs {
  const path = `${directory}/${LEADER_EPOCH_FILE}`
  const text = readWithFillerIfExists(fs, path)?.toString('utf8') ?? null
  // After an unclean shutdown, a new log may not have written the file yet.
  if (text === null && shutdown === 'clean')
    logger.warn({ path }, 'Rebuilding leader epochs from the log: the file is missing')
  if (text === null) return { epochs: new LeaderEpochs(), text: '' }
  const parsed = parseLeaderEpochs(text)
  if (!parsed.ok) logger.warn({ path }, `Rebuilding leader epochs from the log: ${path} is corrupt: ${parsed.error}`)
  return { epochs: new LeaderEpochs(parsed.ok ? parsed.value : []), text }
}

/**
 * Rebuilds a lost log start offset, or returns 0. DeleteRecords moves the start of the first leader epoch too. Without
 * an earlier batch, that start proves nothing, because a follower may have copied a compaction gap.
 */
export function logStartByEpochs(epochs: LeaderEpochs, first: Segment, options: LoadOptions, ports: LoadPorts): number {
  const startOffset = epochs.entries[0]?.startOffset ?? 0
  if (!options.isEpochStartCurrent || startOffset > Math.max(options.highWatermark, options.recoveryPoint)) return 0
  let hasEarlierBatch = false
  walkBatches(ports.files.file(first.logPath), { start: 0, end: first.sizeBytes }, (batch) => {
    hasEarlierBatch = batch.baseOffset < startOffset && batch.leaderEpoch >= 0
    return 'stop'
  })
  return hasEarlierBatch ? startOffset : 0
}
