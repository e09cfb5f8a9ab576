/** Finds the partition directories in a log directory at startup. */
import { failure, replaceFileDurably, success } from '@kavka/kernel'
import type { FileSystem, Logger, Result } from '@kavka/kernel'
import { ZERO_UUID } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { readSmallFileIfExists, unreadableFileError } from '../files/bad-block-file.ts'
import { parsePartitionDirectory } from '../files/log-directory-names.ts'
import { META_PROPERTIES_FILE } from '../files/meta-properties.ts'
import {
  formatPartitionMetadata,
  isCorruptTopicId,
  parsePartitionMetadata,
  PARTITION_METADATA_FILE,
  salvageTopicId,
  TOPIC_ID_LOSS,
} from '../files/partition-metadata.ts'
import { writeFileAgain } from '../log/recovery/write-again.ts'
import { removeAuxiliaryFile } from '../files/auxiliary-files.ts'
import { eraseMarked } from '../log/deletion/deletion-gate.ts'

/** Kafka's LogManager leaves the metadata log to Raft. */
const CLUSTER_METADATA_TOPIC = '__cluster_metadata'

export interface FoundLog {
  readonly name: string
  readonly path: string
  readonly topicPartition: TopicPartition
}

/** Removes the leftovers of deleted partitions. Skips stray logs and the metadata log. */
export function* findLogs(directory: string, fs: FileSystem): Iterable<FoundLog> {
  for (const name of fs.list(directory)) {
    const path = `${directory}/${name}`
    const parsed = parsePartitionDirectory(name)
    if (parsed === null || !fs.isDirectory(path)) continue
    if (parsed.kind === 'delete') eraseMarked(fs, path)
    if (parsed.kind !== 'partition' || parsed.topicPartition.topic === CLUSTER_METADATA_TOPIC) continue
    yield { name, path, topicPartition: parsed.topicPartition }
  }
}

/**
 * Returns true if the path is another log directory or a metadata directory, nested in this one under a name such as
 * `broker-2`. Called only for directories without a topic ID.
 */
export function isNodeDirectory(path: string, fs: FileSystem): boolean {
  return fs.list(path).some((name) => name === META_PROPERTIES_FILE || fs.isDirectory(`${path}/${name}`))
}

export interface TopicIdPorts {
  readonly fs: FileSystem
  readonly logger: Logger
}

/**
 * Returns the topic ID from `partition.metadata`. If that fails, uses the `recorded` ID from the checkpoint and
 * recreates the file. Returns the zero UUID if the ID is unknown, as after a crash during creation. Throws
 * if the file is unreadable, unless a clean shutdown has recorded the ID.
 */
export function readTopicId(
  path: string,
  shutdown: 'clean' | 'unclean',
  recorded: Uuid | null,
  { fs, logger }: TopicIdPorts,
): Result<Uuid, string> {
  const file = `${path}/${PARTITION_METADATA_FILE}`
  const { content, isUnreadable } = readSmallFileIfExists(fs, file) ?? { content: Buffer.alloc(0), isUnreadable: false }
  if (isUnreadable && (recorded === null || shutdown === 'unclean')) throw unreadableFileError(file, TOPIC_ID_LOSS)
  const text = content.toString('utf8')
  const parsed = text.length === 0 ? failure('it is missing or empty') : parsePartitionMetadata(text)
  if (parsed.ok && (recorded === null || !isCorruptTopicId(parsed.value, recorded))) {
    // After a crash, the checkpoint may have the ID of a deleted topic. The metadata decides in either case.
    if (recorded !== null && recorded !== parsed.value)
      logger.warn({ path: file }, `${file} has topic ID ${parsed.value}, but topic-id-checkpoint has ${recorded}`)
    if (recorded === null && shutdown === 'unclean') writeFileAgain(fs, file, Buffer.from(text))
    return parsed
  }
  if (recorded !== null) {
    logger.warn(
      { path: file, topicId: recorded },
      `Recreating partition.metadata from topic-id-checkpoint: ${parsed.ok ? 'its topic ID is corrupt' : parsed.error}`,
    )
    replaceFileDurably(fs, file, formatPartitionMetadata(recorded))
    return success(recorded)
  }
  if (parsed.ok || text.length === 0) return success(ZERO_UUID)
  const salvaged = salvageTopicId(content)
  if (salvaged !== null) {
    logger.warn({ path: file, topicId: salvaged }, `Rewriting a corrupt partition.metadata file: ${parsed.error}`)
    replaceFileDurably(fs, file, formatPartitionMetadata(salvaged))
    return success(salvaged)
  }
  if (shutdown === 'clean') return failure(`${file} cannot be used: ${parsed.error}`)
  removeAuxiliaryFile(fs, file)
  logger.warn({ path: file }, `Removing a partition.metadata file that a crash left invalid: ${parsed.error}`)
  return success(ZERO_UUID)
}
