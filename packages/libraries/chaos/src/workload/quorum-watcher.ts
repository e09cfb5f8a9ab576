import { DESCRIBE_QUORUM_REQUEST } from '@kavka/client'
import { pauseMs } from '../waiting.ts'
import { BrokerClient } from './broker-client.ts'
import { ClientProcess } from './client-process.ts'

const EVERY_MS = 150
/** The watcher cycles through all API versions, to detect a response that cannot be encoded in one of the versions. */
const VERSIONS = 3

/** Polls the brokers round-robin for the leader of the metadata quorum. */
export class QuorumWatcher extends ClientProcess<null> {
  readonly #client = new BrokerClient(this.context.view)
  #last = ''
  #turn = 0

  async run(): Promise<void> {
    while (!this.isStopped) {
      await this.attempt(this.#ask())
      await pauseMs(EVERY_MS)
    }
    this.#client.close()
  }

  async #ask(): Promise<void> {
    const { view, history } = this.context
    const nodes = view.nodeIds()
    if (nodes.length === 0) return
    await this.#client.to(nodes[this.#turn++ % nodes.length]!)
    const operation = history.draft({ f: 'quorum', process: 'quorum', leader: -1, epoch: -1 })
    const { topics } = await this.#client.request('DescribeQuorum', this.#turn % VERSIONS, DESCRIBE_QUORUM_REQUEST)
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
