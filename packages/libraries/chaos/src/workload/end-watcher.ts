import { errorName } from '@kavka/protocol'
import { BrokerClient, errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { pauseMs } from '../waiting.ts'

const LATEST = -1
const EVERY_MS = 100

/** Polls partition leaders for their latest offsets. */
export class EndWatcher implements ClientProcess {
  readonly #name: string
  readonly #partitions: number
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #stopped = false

  constructor(options: { readonly name: string; readonly partitions: number }, context: WorkloadContext) {
    this.#name = options.name
    this.#partitions = options.partitions
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      const partition = Math.floor(this.#context.random() * this.#partitions)
      try {
        await this.#ask(partition)
      } catch (error) {
        countError(this.#context, errorOf(error))
      }
      await pauseMs(EVERY_MS * this.#context.slowdown * (0.5 + this.#context.random()))
    }
    this.#client.close()
  }

  async #ask(partition: number): Promise<void> {
    const { view, history } = this.#context
    const known = view.partition(`${view.topic}-${partition}`)
    if (known === null || known.leader < 0) return
    await this.#client.to(known.leader)
    const operation = history.draft({
      f: 'latest',
      process: this.#name,
      key: known.key,
      offset: -1,
      leaderEpoch: known.leaderEpoch,
    })
    const { topics } = await this.#client.request('ListOffsets', 7, {
      replicaId: -1,
      isolationLevel: 0,
      topics: [
        {
          name: view.topic,
          partitions: [{ partitionIndex: partition, currentLeaderEpoch: known.leaderEpoch, timestamp: LATEST }],
        },
      ],
    })
    const answer = topics[0]!.partitions[0]!
    if (answer.errorCode === 0) operation.ok({ offset: answer.offset })
    else countError(this.#context, `list offsets ${errorName(answer.errorCode)}`)
  }
}
