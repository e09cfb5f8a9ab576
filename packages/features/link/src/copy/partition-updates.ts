/** Sends the updates of many partitions to the controller in one request. */
import type { LeaderTransition, LinkedPartition, PartitionUpdate } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { changeLink } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'

const UPDATES_PER_REQUEST_MAX = 1_000

export class PartitionUpdates {
  readonly #ports: LinkPorts
  readonly #linkId: Uuid
  readonly #queue: { readonly update: PartitionUpdate; readonly done: () => void }[] = []
  #isSending = false

  constructor(ports: LinkPorts, linkId: Uuid) {
    this.#ports = ports
    this.#linkId = linkId
  }

  /** Resolves after one attempt. Only the metadata shows whether the update has taken effect. */
  send(before: LinkedPartition, transition: LeaderTransition, leaderEpoch: number): Promise<void> {
    const { topicId, partition, version } = before
    const update = { topicId, partition, version, leaderEpoch, transition }
    if (!this.#isSending) this.#ports.scheduler.soon(() => void this.#drain())
    this.#isSending = true
    return new Promise((done) => this.#queue.push({ update, done }))
  }

  async #drain(): Promise<void> {
    while (this.#queue.length > 0) {
      const batch = this.#queue.splice(0, UPDATES_PER_REQUEST_MAX)
      await attempt(() =>
        changeLink(this.#ports, this.#linkId, { kind: 'partitions', updates: batch.map(({ update }) => update) }),
      )
      for (const { done } of batch) done()
    }
    this.#isSending = false
  }
}
