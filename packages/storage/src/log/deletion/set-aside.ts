/**
 * One `<topic>-<partition>.<ID>-aside` directory next to a log. It holds `partition.metadata` and segment files in
 * Kafka's format. Each method returns when its bytes are durable, and throws file system errors.
 */
import { dirname } from 'node:path'
import { replaceFileDurably } from '@kavka/kernel'
import type { File, FileSystem, Logger, Random } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition, Uuid } from '@kavka/protocol'
import { leavingDirectoryName, offsetFileName } from '../../files/log-directory-names.ts'
import type { OpenFiles } from '../../files/open-files.ts'
import { formatPartitionMetadata, PARTITION_METADATA_FILE } from '../../files/partition-metadata.ts'
import type { SetAsideReason } from './deletion-reasons.ts'

const CHUNK_BYTES = 1024 * 1024

export interface LogIdentity {
  readonly topicPartition: TopicPartition
  readonly topicId: Uuid
  /** The partition directory. */
  readonly directory: string
}

export interface SetAsidePorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly random: Random
  readonly logger: Logger
}

export interface ByteRange {
  readonly start: number
  readonly end: number
}

export class SetAside {
  readonly path: string
  readonly #ports: SetAsidePorts

  /** Creates the directory and logs the event. `what` describes the records, such as `offsets 5 to 9`. */
  constructor(log: LogIdentity, reason: SetAsideReason, what: string, ports: SetAsidePorts) {
    const { fs, random, logger } = ports
    const parent = dirname(log.directory)
    const id = Buffer.from(random.bytes(16)).toString('hex')
    this.path = `${parent}/${leavingDirectoryName(log.topicPartition, id, 'aside')}`
    this.#ports = ports
    fs.createDirectory(this.path)
    replaceFileDurably(fs, `${this.path}/${PARTITION_METADATA_FILE}`, formatPartitionMetadata(log.topicId))
    fs.syncDirectory(parent)
    const partition = topicPartitionName(log.topicPartition)
    logger.warn(
      { event: 'records-set-aside', partition, topicId: log.topicId, reason, path: this.path },
      `Setting aside ${what} of partition ${partition} in ${this.path} (${reason}). Read the files with kafka-dump-log --print-data-log, and then remove the directory`,
    )
  }

  /** Moves a whole segment file here. The caller must sync the partition directory. */
  moveFile(path: string, baseOffset: number): void {
    const { fs, files } = this.#ports
    files.file(path).syncSync()
    files.forget(path)
    // If the creation of the file became durable after its move, a power failure would put it back into the log.
    fs.syncDirectory(dirname(path))
    fs.rename(path, this.#freePath(baseOffset))
    fs.syncDirectory(this.path)
  }

  /** Copies bytes of a segment, and throws on a read error. `baseOffset` names the copy: at most its first offset. */
  copyRange(path: string, range: ByteRange, baseOffset: number): void {
    const { fs, files } = this.#ports
    const copyPath = this.#freePath(baseOffset)
    const copy = fs.open(`${copyPath}.tmp`, 'create')
    try {
      copyBytes(files.file(path).strict, range, copy)
      copy.syncSync()
    } finally {
      copy.close()
    }
    fs.rename(`${copyPath}.tmp`, copyPath)
    fs.syncDirectory(this.path)
  }

  /** Two corrupt ranges can have the same base offset. Neither may overwrite the other. */
  #freePath(baseOffset: number): string {
    const path = `${this.path}/${offsetFileName(baseOffset, '.log')}`
    return this.#ports.fs.exists(path) ? this.#freePath(baseOffset + 1) : path
  }
}

function copyBytes(source: File, { start, end }: ByteRange, target: File): void {
  const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, end - start))
  for (let position = start; position < end;) {
    const count = source.readSync(chunk, 0, Math.min(chunk.length, end - position), position)
    if (count === 0) return
    target.writevSync([chunk.subarray(0, count)], position - start)
    position += count
  }
}
