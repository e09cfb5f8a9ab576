import { BrokerClient, errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { pauseMs } from '../waiting.ts'

const EVERY_MS = 150
/** The watcher cycles through all API versions, to detect a response that cannot be encoded in one of the versions. */
const VERSIONS = 3
const METADATA_TOPIC = '__cluster_metadata'

/** Polls the brokers round-robin for the leader of the metadata quorum. */
export class QuorumWatcher implements ClientProcess {
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #stopped = false
  #last = ''
  #turn = 0

  constructor(context: WorkloadContext) {
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      try {
        await this.#ask()
      } catch (error) {
        countError(this.#context, errorOf(error))
      }
      await pauseMs(EVERY_MS)
    }
    this.#client.close()
  }

  async #ask(): Promise<void> {
    const { view, history } = this.#context
    const nodes = view.nodeIds()
    if (nodes.length === 0) return
    await this.#client.to(nodes[this.#turn++ % nodes.length]!)
    const operation = history.draft({ f: 'quorum', process: 'quorum', leader: -1, epoch: -1 })
    const { topics } = await this.#client.request('DescribeQuorum', this.#turn % VERSIONS, {
      topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }],
    })
    const answer = topics[0]?.partitions[0]
    if (answer === undefined || answer.errorCode !== 0 || answer.leaderId < 0) return
    // A single voter may have a second metadata log, whose epochs are unrelated.
    if (answer.currentVoters.length === 1 && nodes.length > 1) return
    view.learnController(answer.leaderId, answer.leaderEpoch)
    const seen = { leader: answer.leaderId, epoch: answer.leaderEpoch }
    if (JSON.stringify(seen) !== this.#last) operation.ok(seen)
    this.#last = JSON.stringify(seen)
  }
}
