import type { PartitionView } from '../history/operation.ts'
import { BrokerClient, errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { fetchOnce } from './fetch-once.ts'
import { pauseMs } from '../waiting.ts'

export interface ReaderOptions {
  readonly name: string
  readonly partition: number
  /** `tail` reads sequentially from the first offset. `anywhere` repeatedly seeks to previously written offsets. */
  readonly moves: 'tail' | 'anywhere'
  readonly final?: boolean
}

const WAIT_MS_MAX = 200
const ANYWHERE_EVERY_MS = 150
const RETRY_MS = 20
const SEEK_BYTES = 4096
/** Some seeks repeat a large read, which the broker serves from its read cache. The history keeps every record read. */
const REPLAY = { share: 1 / 24, reads: 4 }
const REPLAY_BYTES = 80 * 1024

/** A consumer with a manually assigned partition that records everything it reads. */
export class Reader implements ClientProcess {
  readonly #options: ReaderOptions
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #position = 0
  #moved: 'continued' | 'seek' = 'seek'
  #end = 0
  #stopped = false
  #replay: { readonly position: number; readsLeft: number } | null = null

  constructor(options: ReaderOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  /** The next offset to read. */
  get position(): number {
    return this.#position
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      if (this.#options.moves === 'anywhere') await this.#seekAnywhere()
      if (!(await this.poll())) await pauseMs(RETRY_MS)
    }
    this.#client.close()
  }

  /** Reads from `start` up to `end`. Returns false if the deadline passes first. */
  async readRange(start: number, end: number, deadlineMs: number): Promise<boolean> {
    this.#position = start
    while (this.#position < end) {
      if (this.#context.nowMs() > deadlineMs) return false
      if (!(await this.poll())) await pauseMs(RETRY_MS)
    }
    this.#client.close()
    return true
  }

  /** Fetches once. Returns false if there was no usable response. */
  async poll(): Promise<boolean> {
    const { view } = this.#context
    const partition = view.partition(`${view.topic}-${this.#options.partition}`)
    if (partition === null || partition.leader < 0) return false
    try {
      await this.#client.to(partition.leader)
      return await this.#fetch(partition)
    } catch (error) {
      countError(this.#context, errorOf(error))
      return false
    }
  }

  async #seekAnywhere(): Promise<void> {
    const { random } = this.#context
    if (this.#replay !== null && --this.#replay.readsLeft === 0) this.#replay = null
    this.#position = this.#replay?.position ?? Math.floor(random() * this.#end)
    if (random() < REPLAY.share) this.#replay ??= { position: this.#position, readsLeft: REPLAY.reads }
    this.#moved = 'seek'
    await pauseMs(ANYWHERE_EVERY_MS * this.#context.slowdown * (0.5 + random()))
  }

  async #fetch({ key, leaderEpoch }: PartitionView): Promise<boolean> {
    const { history, view } = this.#context
    const { name, partition, moves, final = false } = this.#options
    const operation = history.draft({
      f: 'poll',
      process: name,
      key,
      from: this.#position,
      offsets: [],
      values: [],
      highWatermark: -1,
      leaderEpoch,
      position: this.#moved,
      final,
    })
    const answer = await fetchOnce(
      this.#client,
      { topic: view.topic, partition, offset: this.#position, leaderEpoch },
      {
        waitMsMax: WAIT_MS_MAX,
        bytesMax: moves === 'tail' ? 2 ** 20 : this.#replay === null ? SEEK_BYTES : REPLAY_BYTES,
      },
    )
    if ('error' in answer) {
      countError(this.#context, `fetch ${answer.error}`)
      return false
    }
    const { offsets, values, highWatermark, next, corrupt } = answer
    if (corrupt !== null) countError(this.#context, corrupt)
    operation.ok({ offsets, values, highWatermark })
    this.#end = Math.max(this.#end, highWatermark)
    this.#position = next ?? this.#position
    if (offsets.length > 0) this.#moved = 'continued'
    return corrupt === null
  }
}
