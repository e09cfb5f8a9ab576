import type { PartitionView } from '../history/operation.ts'
import { pauseMs } from '../waiting.ts'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess, countError } from './client-process.ts'
import { fetchOnce } from './fetch-once.ts'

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
export class Reader extends ClientProcess<ReaderOptions> {
  readonly #client = new BrokerClient(this.context.view)
  #position = 0
  #moved: 'continued' | 'seek' = 'seek'
  #end = 0
  #replay: { readonly position: number; readsLeft: number } | null = null

  /** The next offset to read. */
  get position(): number {
    return this.#position
  }

  async run(): Promise<void> {
    while (!this.isStopped) {
      if (this.options.moves === 'anywhere') await this.#seekAnywhere()
      if (!(await this.poll())) await pauseMs(RETRY_MS)
    }
    this.#client.close()
  }

  /** Reads from `start` up to `end`. Returns false if the deadline passes first. */
  async readRange(start: number, end: number, deadlineMs: number): Promise<boolean> {
    this.#position = start
    while (this.#position < end) {
      if (this.context.nowMs() > deadlineMs) return false
      if (!(await this.poll())) await pauseMs(RETRY_MS)
    }
    this.#client.close()
    return true
  }

  /** Fetches once. Returns false if there was no usable response. */
  async poll(): Promise<boolean> {
    const partition = await this.attempt(this.#client.toLeader(this.options.partition))
    return partition !== null && (await this.attempt(this.#fetch(partition))) === true
  }

  async #seekAnywhere(): Promise<void> {
    const { random } = this.context
    if (this.#replay !== null && --this.#replay.readsLeft === 0) this.#replay = null
    this.#position = this.#replay?.position ?? Math.floor(random() * this.#end)
    if (random() < REPLAY.share) this.#replay ??= { position: this.#position, readsLeft: REPLAY.reads }
    this.#moved = 'seek'
    await this.pauseAbout(ANYWHERE_EVERY_MS * this.context.slowdown)
  }

  async #fetch({ key, leaderEpoch }: PartitionView): Promise<boolean> {
    const { history, view } = this.context
    const { name, partition, moves, final = false } = this.options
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
      countError(this.context, `fetch ${answer.error}`)
      return false
    }
    const { offsets, values, highWatermark, next, corrupt } = answer
    if (corrupt !== null) countError(this.context, corrupt)
    operation.ok({ offsets, values, highWatermark })
    this.#end = Math.max(this.#end, highWatermark)
    this.#position = next ?? this.#position
    if (offsets.length > 0) this.#moved = 'continued'
    return corrupt === null
  }
}
