/** The directories in a log directory that hold records but are not loaded: stray, set-aside and deleted logs. */
import type { FileSystem } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { readSmallFileIfExists } from '../files/bad-block-file.ts'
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

/** Its `partition.metadata` is unreadable, so it can belong to any topic. */
export interface UnidentifiedLog extends Omit<InactiveLog, 'topicId'> {
  readonly topicId: null
}

/** Skips logs with a missing or corrupt topic ID. The `stranded` paths count as strays. Throws file system errors. */
export function inactiveLogs(
  fs: FileSystem,
  directory: string,
  kinds: readonly InactiveLog['kind'][],
  stranded: ReadonlySet<string> = new Set(),
): (InactiveLog | UnidentifiedLog)[] {
  return fs.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`
    const found = stranded.has(path) ? 'stray' : parsePartitionDirectory(name)?.kind
    const kind = kinds.find((one) => one === found)
    if (kind === undefined || !fs.isDirectory(path)) return []
    return inactiveLogAt(fs, path, kind) ?? []
  })
}

/** Returns null if the topic ID is missing or corrupt. Throws file system errors. */
function inactiveLogAt(fs: FileSystem, path: string, kind: InactiveLog['kind']): InactiveLog | UnidentifiedLog | null {
  const metadata = readSmallFileIfExists(fs, `${path}/${PARTITION_METADATA_FILE}`)
  const topicId = parsePartitionMetadata(metadata?.content.toString() ?? '')
  if (!topicId.ok && metadata?.isUnreadable !== true) return null
  const file = readSmallFileIfExists(fs, `${path}/${LEADER_EPOCH_FILE}`)
  const epochs = parseLeaderEpochs(file?.content.toString() ?? '')
  const latestEpoch =
    file?.isUnreadable === true ? Infinity : ((epochs.ok ? epochs.value.at(-1)?.epoch : undefined) ?? -1)
  const log = { path, kind, partition: Number(/-(\d+)\.[^.]+$/.exec(path)![1]), latestEpoch }
  return topicId.ok ? { ...log, topicId: topicId.value } : { ...log, topicId: null }
}
