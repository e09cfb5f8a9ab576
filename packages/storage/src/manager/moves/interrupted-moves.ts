/**
 * Handles the directories that moves left behind (see `log-move.ts`). It runs at startup, before the logs are loaded.
 *
 * - A future directory with a matching moved directory belongs to a committed move, which is completed.
 * - Any other future directory is removed, and the move starts again. A complete one is kept if its source disk cannot
 *   be read, because the move may have been committed.
 * - A moved directory stays until the controller has recorded the new log directory. If the target disk is missing
 *   meanwhile, it is the only evidence that the replica must not be created empty on the source disk.
 */
import type { FileSystem, Logger } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { Offset, TopicPartition, Uuid } from '@kavka/protocol'
import { parseOffset } from '../../files/checkpoint-text.ts'
import { parsePartitionDirectory } from '../../files/log-directory-names.ts'
import { LOG_START_OFFSET_FILE, PartitionCheckpointFile } from '../../files/partition-checkpoint-file.ts'
import type { LogDirectoryStore } from '../log-directory-store.ts'
import { moveIdOf, readMoveCheckpoint, readMoveTarget } from './move-files.ts'
import type { MoveCheckpoint, MoveTarget } from './move-files.ts'

/** A directory that a move has left behind. */
export interface Leftover {
  readonly store: LogDirectoryStore
  readonly path: string
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  /** The ID of the target log directory. */
  readonly target: Uuid
}

export interface InterruptedMoves {
  readonly moved: readonly Leftover[]
  /** Complete future directories whose source disk is offline. */
  readonly undecided: readonly Leftover[]
}

export interface InterruptedMovesDependencies {
  readonly fs: FileSystem
  readonly logger: Logger
  /** Includes directories whose disks failed before they could be identified. */
  readonly isAnyOffline: () => boolean
  readonly discard: (store: LogDirectoryStore, path: string, how: 'delete' | 'stray') => void
}

export function settleInterruptedMoves(
  stores: readonly LogDirectoryStore[],
  dependencies: InterruptedMovesDependencies,
): InterruptedMoves {
  const { fs, discard, isAnyOffline } = dependencies
  const moved = new Map<string, Leftover>()
  const undecided: Leftover[] = []
  const online = (id: Uuid): LogDirectoryStore | undefined =>
    stores.find(({ directory }) => directory.directoryId === id && directory.state === 'online')
  forEachOfKind(stores, 'moved', fs, (store, path) => {
    const found = readMoveTarget(fs, path) ?? targetOf(moveIdOf(path), stores, fs)
    if (found === null) return discard(store, path, 'stray')
    const { topic, partition, topicId, target } = found
    moved.set(moveIdOf(path), { store, path, topicPartition: { topic, partition }, topicId, target })
  })
  forEachOfKind(stores, 'future', fs, (store, path) => {
    // Without the source, only this file can show that the copy is complete.
    const loss = moved.has(moveIdOf(path)) ? undefined : 'this copy of the partition is then deleted'
    const checkpoint = readMoveCheckpoint(fs, path, loss) ?? checkpointOf(moved.get(moveIdOf(path)))
    if (checkpoint === null) return discard(store, path, 'delete')
    if (moved.has(moveIdOf(path))) return complete(store, path, checkpoint, dependencies)
    if (online(checkpoint.source) !== undefined) return discard(store, path, 'delete')
    if (!isAnyOffline()) return discard(store, path, 'stray')
    const { topic, partition, topicId } = checkpoint
    undecided.push({ store, path, topicPartition: { topic, partition }, topicId, target: store.directory.directoryId })
  })
  for (const [id, { store, path, topicPartition, target }] of moved) {
    const other = online(target)
    if (other === undefined || fs.exists(`${other.directory.path}/${topicPartitionName(topicPartition)}`)) continue
    // The log was deleted or moved again while this directory could not be removed.
    moved.delete(id)
    discard(store, path, 'stray')
  }
  return { moved: [...moved.values()], undecided }
}

/** Rebuilds a corrupt `move-target.json` from the future directory of the same move, if that still exists. */
function targetOf(moveId: string, stores: readonly LogDirectoryStore[], fs: FileSystem): MoveTarget | null {
  let found: MoveTarget | null = null
  forEachOfKind(stores, 'future', fs, ({ directory }, path) => {
    const checkpoint = moveIdOf(path) === moveId ? readMoveCheckpoint(fs, path) : null
    if (checkpoint !== null) found = { ...checkpoint, target: directory.directoryId }
  })
  return found
}

/** Rebuilds the corrupt `move-checkpoint.json` of a committed move from the checkpoint files of its source. */
function checkpointOf(moved: Leftover | undefined): MoveCheckpoint | null {
  if (moved === undefined) return null
  const { store, topicPartition, topicId } = moved
  const stored = store.storedCheckpoints(topicPartitionName(topicPartition))
  return { ...stored, ...topicPartition, topicId, source: store.directory.directoryId }
}

function forEachOfKind(
  stores: readonly LogDirectoryStore[],
  kind: 'moved' | 'future',
  fs: FileSystem,
  act: (store: LogDirectoryStore, path: string) => void,
): void {
  for (const store of stores) {
    guarded(store, () => {
      for (const name of fs.list(store.directory.path))
        if (name.endsWith(kind) && parsePartitionDirectory(name)?.kind === kind)
          act(store, `${store.directory.path}/${name}`)
    })
  }
}

function guarded({ directory }: LogDirectoryStore, act: () => void): void {
  try {
    if (directory.state === 'online') act()
  } catch (error) {
    directory.fail(error)
  }
}

/** The checkpoint files may have been rewritten without this partition while the source disk was offline. */
function complete(
  store: LogDirectoryStore,
  futurePath: string,
  checkpoint: MoveCheckpoint,
  { fs, logger, discard }: InterruptedMovesDependencies,
): void {
  const name = topicPartitionName(checkpoint)
  const path = `${store.directory.path}/${name}`
  if (fs.exists(path)) return discard(store, futurePath, 'stray')
  const entries = [
    ['recovery-point-offset-checkpoint', store.recoveryPoints, checkpoint.recoveryPoint],
    ['replication-offset-checkpoint', store.highWatermarks, checkpoint.highWatermark],
    [LOG_START_OFFSET_FILE, store.logStartOffsets, checkpoint.logStartOffset],
    ...store.compaction.all.map(
      ({ fileName, stored, field }) => [fileName, stored, checkpoint[field] ?? null] as const,
    ),
  ] as const
  for (const [file, values, value] of entries) {
    if (value === null) values.delete(name)
    else values.set(name, value as Offset)
    const all = [...values].flatMap(([key, offset]) => {
      const parsed = parsePartitionDirectory(key)
      return parsed?.kind === 'partition' ? [{ topicPartition: parsed.topicPartition, value: offset }] : []
    })
    new PartitionCheckpointFile(`${store.directory.path}/${file}`, parseOffset, { fs }).replace(all)
  }
  fs.rename(futurePath, path)
  fs.syncDirectory(store.directory.path)
  logger.info(
    { event: 'replica-moved', partition: name, to: store.directory.path },
    `Completed the interrupted move of partition ${name} to ${store.directory.path}`,
  )
}
