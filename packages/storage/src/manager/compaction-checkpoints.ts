/** The checkpoint files of a log directory that store the progress of compaction. See `LogCheckpoints`. */
import type { FileSystem, Logger } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import { parseOffset } from '../files/checkpoint-text.ts'
import type { PartitionValue } from '../files/checkpoint-text.ts'
import type { LogCheckpoints } from '../files/log-checkpoints.ts'
import { PartitionCheckpointFile } from '../files/partition-checkpoint-file.ts'
import type { DiskLog } from '../log/disk-log.ts'

/** Kafka has only `cleaner-offset-checkpoint`. */
const FILE_NAMES = {
  cleanedByAllOffset: 'cleaned-by-all-offset-checkpoint',
  cleanedEndOffset: 'cleaner-offset-checkpoint',
  replacedEndOffset: 'replaced-offset-checkpoint',
  inheritedEndOffset: 'inherited-offset-checkpoint',
} as const

type Field = keyof typeof FILE_NAMES

const REPLACEMENTS_UNKNOWN = 'a truncation of a compacted log can then lose keys'
/** Without the other files, compaction only repeats work. */
const LOSSES: Partial<Record<Field, string>> = {
  replacedEndOffset: REPLACEMENTS_UNKNOWN,
  inheritedEndOffset: REPLACEMENTS_UNKNOWN,
}

interface Checkpoint {
  readonly field: Field
  readonly fileName: string
  readonly file: PartitionCheckpointFile<Offset>
  /** The values read at startup. */
  readonly stored: Map<string, Offset>
}

export class CompactionCheckpoints {
  readonly all: readonly Checkpoint[]
  readonly #logs: ReadonlySet<DiskLog>
  /** The files must be written before any further record. */
  #isDue = false

  constructor(path: string, logs: ReadonlySet<DiskLog>, ports: { readonly fs: FileSystem; readonly logger: Logger }) {
    this.#logs = logs
    this.all = Object.entries(FILE_NAMES).map(([field, fileName]) => {
      const file = new PartitionCheckpointFile(`${path}/${fileName}`, parseOffset, ports)
      return { field: field as Field, fileName, file, stored: file.readOrEmpty(ports.logger, LOSSES[field as Field]) }
    })
  }

  /** Returns the entries of a partition as they were read at startup. */
  storedOf(name: string): Pick<LogCheckpoints, Field> {
    const stored = (field: Field): Offset | undefined => this.#of(field).stored.get(name)
    return {
      cleanedEndOffset: stored('cleanedEndOffset') ?? null,
      replacedEndOffset: stored('replacedEndOffset') ?? 0,
      inheritedEndOffset: stored('inheritedEndOffset') ?? 0,
      cleanedByAllOffset: stored('cleanedByAllOffset') ?? 0,
    }
  }

  writeInBackground(field: Field): Promise<void> {
    return this.#of(field).file.replaceInBackground(this.#entries(field))
  }

  /** Writes the checkpoints whose older values are safe after a crash. */
  async writePeriodic(): Promise<void> {
    for (const field of ['cleanedByAllOffset', 'inheritedEndOffset'] as const) {
      const entries = this.#entries(field)
      if (entries.length > 0) await this.#of(field).file.replaceInBackground(entries)
    }
  }

  /** Synchronously and durably writes all files. They are not created until they are needed. */
  writeAll(): void {
    for (const { field, file } of this.all) {
      const entries = this.#entries(field)
      if (entries.length > 0 || file.exists) file.replace(entries)
    }
    this.#isDue = false
  }

  /** Thousands of followers can get their first gap in one event-loop tick. They share one write. */
  markDue(): void {
    this.#isDue = true
  }

  writeIfDue(): void {
    if (this.#isDue) this.writeAll()
  }

  #of(field: Field): Checkpoint {
    return this.all.find((one) => one.field === field)!
  }

  /** A missing entry stands for 0, except that it means "unknown" for `cleanedEndOffset`. */
  #entries(field: Field): PartitionValue<Offset>[] {
    const absent = field === 'cleanedEndOffset' ? null : 0
    return [...this.#logs]
      .filter(({ cleaner }) => cleaner[field] !== absent)
      .map(({ topicPartition, cleaner }) => ({ topicPartition, value: cleaner[field] as Offset }))
  }
}
