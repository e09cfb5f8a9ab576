import { errorName } from '@kavka/protocol'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess, countError } from './client-process.ts'

const LATEST = -1
const EVERY_MS = 100

/** Polls partition leaders for their latest offsets. */
export class EndWatcher extends ClientProcess<{ readonly name: string; readonly partitions: number }> {
  readonly #client = new BrokerClient(this.context.view)

  async run(): Promise<void> {
    const { random, slowdown } = this.context
    while (!this.isStopped) {
      await this.attempt(this.#ask(Math.floor(random() * this.options.partitions)))
      await this.pauseAbout(EVERY_MS * slowdown)
    }
    this.#client.close()
  }

  async #ask(partition: number): Promise<void> {
    const { view, history } = this.context
    const known = await this.#client.toLeader(partition)
    if (known === null) return
    const { key, leaderEpoch } = known
    const operation = history.draft({ f: 'latest', process: this.options.name, key, offset: -1, leaderEpoch })
    const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp: LATEST }]
    const body = { replicaId: -1, isolationLevel: 0, topics: [{ name: view.topic, partitions }] }
    const { topics } = await this.#client.request('ListOffsets', 7, body)
    const answer = topics[0]!.partitions[0]!
    if (answer.errorCode === 0) operation.ok({ offset: answer.offset })
    else countError(this.context, `list offsets ${errorName(answer.errorCode)}`)
  }
}
