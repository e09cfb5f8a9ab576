/** Several busy logs that share a small journal. */
import { assert, silentLogger } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Uuid } from '@kavka/protocol'
import type { DiskLog } from '../log/disk-log.ts'
import { listJournalFiles } from '../log/journal/journal-files.ts'
import { logManagerDefaults } from '../manager/log-manager-options.ts'
import type { LogManagerOptions } from '../manager/log-manager-options.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from './log-fixture.ts'
import type { LogFixtureOptions } from './log-fixture.ts'

export interface JournalFixtureOptions extends LogFixtureOptions {
  readonly journal?: Partial<LogManagerOptions['journal']>
  readonly partitions?: number
}

export class JournalFixture extends LogFixture {
  /** The messages of the error log. */
  readonly errors: string[]
  readonly partitions: readonly number[]

  private constructor(options: JournalFixtureOptions) {
    const errors: string[] = []
    const logger = { ...silentLogger, error: (_facts: unknown, message?: unknown) => void errors.push(String(message)) }
    const journal = { ...logManagerDefaults.journal, fileBytes: 64 * 1024, ...options.journal }
    super({ ...options, logger, manager: { ...options.manager, journal, reserveUnitBytes: journal.fileBytes } })
    this.errors = errors
    this.partitions = Array.from({ length: options.partitions ?? 3 }, (_, partition) => partition)
  }

  /** Each log starts with the synced records `first` and `second`, and the journal is ready. */
  static async start(options: JournalFixtureOptions = {}): Promise<JournalFixture> {
    const fixture = new JournalFixture(options)
    await fixture.open()
    await fixture.writeAll('first')
    await fixture.writeAll('second')
    return fixture
  }

  logOf(partition: number, topicId: Uuid = TOPIC_ID): DiskLog {
    const log = this.manager.getOrCreate({ ...PARTITION, partition }, topicId, this.config)
    assert(log.ok, 'the log is available')
    return log.value as DiskLog
  }

  append(log: DiskLog, value: string): void {
    const record = { timestamp: this.scheduler.wallMs(), key: Buffer.from('key'), value: Buffer.from(`<${value}>`) }
    log.appendAsLeader(buildBatch([record]), 0 as LeaderEpoch, 'client')
  }

  /** Appends a record and waits until it could be acknowledged. */
  async write(log: DiskLog, value: string): Promise<void> {
    this.append(log, value)
    assert(await this.scheduler.runUntil(() => log.durableEndOffset === log.logEndOffset, 100), 'the record is durable')
  }

  async writeAll(value: string): Promise<void> {
    const logs = this.partitions.map((partition) => this.logOf(partition))
    for (const log of logs) this.append(log, value)
    await this.settle()
    assert(
      logs.every((log) => log.durableEndOffset === log.logEndOffset),
      'the records are durable',
    )
  }

  async cutPower(): Promise<void> {
    this.crash()
    await this.open()
  }

  /** The values in the segment files of a log. */
  values({ directory }: Pick<DiskLog, 'directory'>): string[] {
    const names = this.fs.list(directory).filter((name) => name.endsWith('.log'))
    const text = names.map((name) => this.fs.peek(`${directory}/${name}`).toString('latin1')).join('')
    return Array.from(text.matchAll(/<([a-z0-9 ]{3,})>/g), ([, value]) => value!)
  }

  /** Returns where the journal holds a value. */
  findInJournal(value: string, directory = LOG_DIR): { readonly path: string; readonly position: number } | undefined {
    return listJournalFiles(this.fs, directory)
      .map((name) => `${directory}/${name}`)
      .map((path) => ({ path, position: this.fs.peekDurable(path).indexOf(`<${value}>`) }))
      .find(({ position }) => position >= 0)
  }

  /** Returns a function that counts the syncs of matching files from now on. */
  countSyncs(pathIncludes: string): () => number {
    let count = 0
    this.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes, appliesWhile: () => ++count < 0 })
    return () => count
  }
}
