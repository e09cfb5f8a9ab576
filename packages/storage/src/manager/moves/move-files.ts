/** The two files that let a move between log directories survive a crash. Kafka has neither and ignores both. */
import type { FileSystem } from '@kavka/kernel'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { readSmallFileIfExists, unreadableFileError } from '../../files/bad-block-file.ts'
import type { LogCheckpoints } from '../../files/log-checkpoints.ts'

/** In the source directory of the partition, from the request on. */
export const MOVE_TARGET_FILE = 'move-target.json'
/** In the future directory, once it is complete. */
export const MOVE_CHECKPOINT_FILE = 'move-checkpoint.json'

export interface MoveTarget extends TopicPartition {
  readonly topicId: Uuid
  /** The ID of the target log directory. */
  readonly target: Uuid
}

/** The entries of the partition in the checkpoint files of its log directory. */
export interface MoveCheckpoint extends TopicPartition, LogCheckpoints {
  readonly topicId: Uuid
  /** The ID of the source log directory. */
  readonly source: Uuid
}

type Shape<T> = Readonly<Record<keyof T, 'string' | 'number'>>

/** Stands for null in the file. */
const UNKNOWN_OFFSET = -1
const PARTITION = { topic: 'string', partition: 'number', topicId: 'string' } as const

export function readMoveTarget(fs: FileSystem, directory: string): MoveTarget | null {
  return read<MoveTarget>(fs, `${directory}/${MOVE_TARGET_FILE}`, { ...PARTITION, target: 'string' })
}

/** With a `loss`, an unreadable file throws. */
export function readMoveCheckpoint(fs: FileSystem, directory: string, loss?: string): MoveCheckpoint | null {
  const stored = read<Omit<MoveCheckpoint, 'inheritedEndOffset'>>(
    fs,
    `${directory}/${MOVE_CHECKPOINT_FILE}`,
    {
      ...PARTITION,
      source: 'string',
      recoveryPoint: 'number',
      highWatermark: 'number',
      logStartOffset: 'number',
      cleanedEndOffset: 'number',
      replacedEndOffset: 'number',
      cleanedByAllOffset: 'number',
    },
    loss,
  )
  return stored?.cleanedEndOffset === UNKNOWN_OFFSET ? { ...stored, cleanedEndOffset: null } : stored
}

export function formatMoveCheckpoint(checkpoint: MoveCheckpoint): string {
  return JSON.stringify({ ...checkpoint, cleanedEndOffset: checkpoint.cleanedEndOffset ?? UNKNOWN_OFFSET })
}

/** Returns null if the file is missing, or if a crash left it incomplete. */
function read<T>(fs: FileSystem, path: string, shape: Shape<T>, loss?: string): T | null {
  const file = readSmallFileIfExists(fs, path)
  if (file === null) return null
  if (file.isUnreadable && loss !== undefined) throw unreadableFileError(path, loss)
  try {
    const parsed = JSON.parse(file.content.toString('utf8')) as Record<string, unknown>
    return Object.entries(shape).every(([key, type]) => typeof parsed[key] === type) ? (parsed as T) : null
  } catch {
    return null
  }
}

/** `orders-0.ID-future` and `orders-0.ID-moved` belong to the same move. */
export function moveIdOf(directoryName: string): string {
  return directoryName.slice(directoryName.lastIndexOf('.') + 1, directoryName.lastIndexOf('-'))
}
