/** The in-memory disk of one broker. It delays syncs and reads, and shows the batches in its segment files. */
import { seededRandom, silentLogger } from '@kavka/kernel'
import type { File, FileMode, Random, RenameMode, Scheduler, TimerHandle } from '@kavka/kernel'
import { verifyBatchCrc } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { LogManager, logManagerDefaults } from '@kavka/storage'
import type { LogConfig, LogManagerOptions } from '@kavka/storage'
import { durableContent } from '@kavka/storage/testing'
import { MemoryFileSystem } from '@kavka/testkit'
import { decodeBatches } from './model-batch.ts'
import type { ModelBatch } from './model-batch.ts'
import { TOPIC } from './model-controller.ts'

export interface DiskOptions {
  readonly syncDelayMs: () => number
  /** Without it, a read completes in the same tick. */
  readonly readDelayMs?: () => number
}

export interface LogsOptions {
  readonly id: NodeId
  readonly logConfig: LogConfig
  readonly manager?: Partial<LogManagerOptions> | undefined
}

/** With these options every read goes to the files, so it can be slow and finds corruption. */
export const WITHOUT_CACHES = { tailCacheBytesMax: 0, readCache: { bytesMax: 0, readBytesMin: 0 } } as const

const LOG_DIR = '/data'
const CHECKSUM_AT = 17

export class SimulatedDisk extends MemoryFileSystem {
  readonly #options: DiskOptions
  readonly #scheduler: Scheduler
  /** The invariants read every log after every event, so the decoded batches are kept until a segment changes. */
  readonly #decoded = new Map<number, readonly ModelBatch[]>()
  #processId = 1
  /** While this is a list, syncs wait in it. */
  heldSyncs: (() => void)[] | null = null

  constructor(options: DiskOptions, { scheduler }: { readonly scheduler: Scheduler }) {
    const syncs: Scheduler = {
      wallMs: () => scheduler.wallMs(),
      monotonicMs: () => scheduler.monotonicMs(),
      soon: (callback) => scheduler.soon(callback),
      after: (_delayMs, done) => this.#after(options.syncDelayMs(), () => this.heldSyncs?.push(done) ?? done()),
    }
    super({}, { scheduler: syncs })
    this.#options = options
    this.#scheduler = scheduler
  }

  /** Opens the logs in a new process, which recovers them after a crash. */
  async openLogs({ id, logConfig, manager }: LogsOptions, scheduler: Scheduler): Promise<LogManager> {
    const processId = this.#processId
    const incarnation = (other: number) => (other === processId ? 'now' : null)
    const processes = { id: processId, host: 'test', bootId: `boot-${processId}`, incarnation }
    const opened = await LogManager.open(
      {
        ...logManagerDefaults,
        logDirs: [LOG_DIR],
        journal: { ...logManagerDefaults.journal, fileBytes: 16 * 1024 },
        ...manager,
        clusterId: 'simulated',
        nodeId: id,
        configOf: () => logConfig,
      },
      { fs: this, scheduler, random: seededRandom(id * 1000 + processId), logger: silentLogger, processes },
    )
    if (!opened.ok) throw new Error(opened.error.message)
    return opened.value
  }

  /** The written batches of a partition, including unsynced and corrupt ones. */
  batches(partition: number): readonly ModelBatch[] {
    return this.#decoded.getOrInsertComputed(partition, () =>
      this.#segments(partition).flatMap((path) => decodeBatches(this.peek(path))),
    )
  }

  /** The batches that would survive a power failure. */
  durableBatches(partition: number): ModelBatch[] {
    return this.#segments(partition).flatMap((path) => decodeBatches(durableContent(this, path)))
  }

  /** Inverts the checksum. The invariants can still identify the batch, but the log cannot correct it. */
  corruptBatch(partition: number, index: number): void {
    const { bytes } = this.batches(partition)[index]!
    const checksum = bytes.subarray(CHECKSUM_AT, CHECKSUM_AT + 4).map((byte) => ~byte)
    const path = this.#segments(partition).find((segment) => this.peek(segment).includes(bytes))!
    this.#change(() => this.corrupt(path, this.peek(path).indexOf(bytes) + CHECKSUM_AT, checksum))
  }

  /** The partitions whose directories have been renamed to strays. */
  get strays(): string[] {
    return this.list(LOG_DIR).flatMap((name) => (name.endsWith('-stray') ? [name.split('.')[0]!] : []))
  }

  override open(path: string, mode: FileMode): File {
    const file = super.open(path, mode)
    if (!path.endsWith('.log')) return file
    const [read, write, truncate] = [file.read.bind(file), file.writevSync.bind(file), file.truncateSync.bind(file)]
    const { readDelayMs } = this.#options
    if (readDelayMs !== undefined)
      file.read = (...range) => new Promise<void>((done) => this.#after(readDelayMs(), done)).then(() => read(...range))
    file.writevSync = (buffers, position) => this.#change(() => write(buffers, position))
    file.truncateSync = (sizeBytes) => this.#change(() => truncate(sizeBytes))
    return file
  }

  override rename(from: string, to: string, existing?: RenameMode): void {
    this.#change(() => super.rename(from, to, existing))
  }

  override removeFile(path: string): void {
    this.#change(() => super.removeFile(path))
  }

  override crash(random?: Random): void {
    this.#processId++
    this.#change(() => super.crash(random))
  }

  #change(change: () => void): void {
    this.#decoded.clear()
    change()
  }

  /** The operations of a crashed process never complete, so that process cannot continue. */
  #after(delayMs: number, done: () => unknown): TimerHandle {
    const processId = this.#processId
    return this.#scheduler.after(delayMs, () => {
      if (processId === this.#processId) done()
    })
  }

  #segments(partition: number): string[] {
    const directory = `${LOG_DIR}/${TOPIC}-${partition}`
    const names = this.exists(directory) ? this.list(directory) : []
    // A repaired segment has the suffix `.swap` while it replaces the corrupt one.
    const isCurrent = (name: string) => /\.log(\.swap)?$/.test(name) && !names.includes(`${name}.swap`)
    return names.filter(isCurrent).map((name) => `${directory}/${name}`)
  }
}

export function isIntact({ bytes }: ModelBatch): boolean {
  return verifyBatchCrc(bytes, 0)
}
