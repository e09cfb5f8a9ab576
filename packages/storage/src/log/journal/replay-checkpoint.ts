/**
 * `replay-checkpoint` tells a recovery what to replay. It is written before the first journal file and removed after
 * the last, so a recovery notices if either is missing. No frame can be replayed without it, so the file holds two
 * identical lines, each with a CRC-32C and a JSON object.
 */
import type { FileSystem } from '@kavka/kernel'
import { crc32c } from '@kavka/protocol'
import { readFileIfExists } from '../../files/read-file-if-exists.ts'

export const REPLAY_CHECKPOINT_FILE = 'replay-checkpoint'

export interface ReplayCheckpoint {
  /** Hexadecimal. */
  readonly journalId: string
  readonly fileCount: number
  readonly fileBytes: number
  /** The segments hold the records of all earlier frames durably. */
  readonly firstFrame: number
  /** The IDs of segments whose entries must not be replayed. */
  readonly revoked: readonly number[]
  /** The logs that may lack records of a corrupt journal, by `logKey`, each with an offset that it had reached. */
  readonly incomplete: readonly (readonly [log: string, endOffset: number])[]
}

export const NOTHING_TO_REPLAY: ReplayCheckpoint = {
  journalId: '',
  fileCount: 0,
  fileBytes: 0,
  firstFrame: 0,
  revoked: [],
  incomplete: [],
}

export function formatReplayCheckpoint(checkpoint: ReplayCheckpoint): string {
  const json = JSON.stringify(checkpoint)
  return `${crc32c(Buffer.from(json))} ${json}\n`.repeat(2)
}

export function readReplayCheckpoint(
  fs: Pick<FileSystem, 'readFile'>,
  directory: string,
): ReplayCheckpoint | 'missing' | 'corrupt' {
  const content = readFileIfExists(fs, `${directory}/${REPLAY_CHECKPOINT_FILE}`)
  if (content === null) return 'missing'
  const half = content.length >> 1
  for (const line of [content.subarray(0, half), content.subarray(half)]) {
    const [, crc, json] = /^(\d+) (.+)\n$/.exec(line.toString()) ?? []
    if (json !== undefined && crc32c(Buffer.from(json)) === Number(crc)) return JSON.parse(json) as ReplayCheckpoint
  }
  return 'corrupt'
}
