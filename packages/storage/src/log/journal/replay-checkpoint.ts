/**
 * `replay-checkpoint` tells a recovery what to replay. It is written before the first journal file and removed after
 * the last, so a recovery notices if either is missing. No frame can be replayed without it, so the file holds two
 * identical lines, each with a CRC-32C and a JSON object. Spaces pad each line to whole disk blocks, so that an
 * unreadable block costs only one.
 */
import { crc32c } from '@kavka/protocol'

export const REPLAY_CHECKPOINT_FILE = 'replay-checkpoint'

const BLOCK_BYTES = 4096
const CRC_DIGITS = 10

/** Returns the content of a file of the log directory, or null if it is missing. */
export type ReadJournalFile = (name: string) => FoundFile | null

export interface FoundFile {
  /** An unreadable block is replaced with filler bytes. */
  readonly content: Buffer
  /** The position of the first such block, or null. */
  readonly unreadablePosition: number | null
}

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
  const text = JSON.stringify(checkpoint)
  const lineBytes = CRC_DIGITS + Buffer.byteLength(` ${text}\n`)
  const json = text + ' '.repeat(Math.ceil(lineBytes / BLOCK_BYTES) * BLOCK_BYTES - lineBytes)
  return `${String(crc32c(Buffer.from(json))).padStart(CRC_DIGITS, '0')} ${json}\n`.repeat(2)
}

export function readReplayCheckpoint(read: ReadJournalFile): ReplayCheckpoint | 'missing' | 'corrupt' {
  const content = read(REPLAY_CHECKPOINT_FILE)?.content
  if (content === undefined) return 'missing'
  const half = content.length >> 1
  for (const line of [content.subarray(0, half), content.subarray(half)]) {
    const [, crc, json] = /^(\d+) (.+)\n$/.exec(line.toString()) ?? []
    if (json !== undefined && crc32c(Buffer.from(json)) === Number(crc)) return JSON.parse(json) as ReplayCheckpoint
  }
  return 'corrupt'
}
