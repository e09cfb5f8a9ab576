/** The directories in a log directory that hold records but are not loaded: stray, set-aside and deleted logs. */
import type { FileSystem } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { readSmallFileIfExists, readWithFillerIfExists } from '../files/bad-block-file.ts'
import { parseLeaderEpochs } from '../files/checkpoint-text.ts'
import { parsePartitionDirectory } from '../files/log-directory-names.ts'
import { parsePartitionMetadata, PARTITION_METADATA_FILE } from '../files/partition-metadata.ts'
import { LEADER_EPOCH_FILE } from '../log/epochs/leader-epoch-file.ts'

export interface InactiveLog {
  readonly path: string
  readonly kind: 'stray' | 'aside' | 'delete'
  readonly topicId: Uuid
  readonly partition: number
  /** -1 if it is unknown. Infinity if the epochs are unreadable, so that the log is never erased as outdated. */
  readonly latestEpoch: number
}

/** Skips directories without a readable topic ID. The `stranded` paths count as strays. Throws file system errors. */
export function inactiveLogs(
  fs: FileSystem,
  directory: string,
  kinds: readonly InactiveLog['kind'][],
  stranded: ReadonlySet<string> = new Set(),
): InactiveLog[] {
  return fs.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`
    const found = stranded.has(path) ? 'stray' : parsePartitionDirectory(name)?.kind
    const kind = kinds.find((one) => one === found)
    if (kind === undefined || !fs.isDirectory(path)) return []
    const log = inactiveLogAt(fs, path)
    return log === null ? [] : [{ ...log, kind }]
  })
}

/** Returns null if the directory has no readable topic ID. Throws file system errors. */
function inactiveLogAt(fs: FileSystem, path: string): Omit<InactiveLog, 'kind'> | null {
  const topicId = parsePartitionMetadata(
    readWithFillerIfExists(fs, `${path}/${PARTITION_METADATA_FILE}`)?.toString() ?? '',
  )
  if (!topicId.ok) return null
  const file = readSmallFileIfExists(fs, `${path}/${LEADER_EPOCH_FILE}`)
  const epochs = parseLeaderEpochs(file?.content.toString() ?? '')
  const latestEpoch =
    file?.isUnreadable === true ? Infinity : ((epochs.ok ? epochs.value.at(-1)?.epoch : undefined) ?? -1)
  return { path, topicId: topicId.value, partition: Number(/-(\d+)\.[^.]+$/.exec(path)![1]), latestEpoch }
}
