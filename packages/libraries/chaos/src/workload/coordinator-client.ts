import type { RequestOf, ResponseOf } from '@kavka/client'
import { errorName } from '@kavka/protocol'
import type { ApiName, Encodable } from '@kavka/protocol'
import { complete } from '../history/definite-errors.ts'
import type { Invocation } from '../history/recorder.ts'
import { BrokerClient, errorOf, NotConnectedError } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { WorkloadContext } from './client-process.ts'

const GROUP = 0

type Commit = { readonly memberId: string } & Readonly<Record<'epoch' | 'partition' | 'offset', number>>

/**
 * A connection to a group's current coordinator. Call `forget` after any error that may indicate a coordinator change.
 */
export class CoordinatorClient {
  readonly #group: string
  readonly #context: WorkloadContext
  readonly #client: BrokerClient
  #coordinator = -1

  constructor(group: string, context: WorkloadContext) {
    this.#group = group
    this.#context = context
    this.#client = new BrokerClient(context.view)
  }

  /** Connects to the coordinator and runs `work`. Counts a failed connection or request, and then returns null. */
  async attempt<Result>(work: () => Promise<Result>): Promise<Result | null> {
    try {
      if (this.#coordinator < 0) this.#coordinator = await this.#find()
      await this.#client.to(this.#coordinator)
      return await work()
    } catch (error) {
      countError(this.#context, errorOf(error))
      this.forget()
      return null
    }
  }

  async request<Name extends ApiName>(
    name: Name,
    versionMax: number,
    body: Encodable<RequestOf<Name>>,
  ): Promise<ResponseOf<Name>> {
    return this.#client.request(name, versionMax, body)
  }

  /** Commits an offset of the test topic, and completes `operation`. Returns the error name. */
  async commit(
    version: number,
    operation: Invocation,
    { memberId, epoch, partition, offset }: Commit,
  ): Promise<string> {
    const partitions = [
      { partitionIndex: partition, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: '' },
    ]
    try {
      const { topics } = await this.request('OffsetCommit', version, {
        groupId: this.#group,
        generationIdOrMemberEpoch: epoch,
        memberId,
        topics: [{ name: this.#context.view.topic, partitions }],
      })
      const error = errorName(topics[0]!.partitions[0]!.errorCode)
      complete(operation, error)
      return error
    } catch (error) {
      operation.info(errorOf(error))
      throw error
    }
  }

  /** Returns the committed offset of a partition of the test topic, or an error name. */
  async committed(
    version: number,
    partition: number,
    reader: object,
    requireStable: boolean,
  ): Promise<number | string> {
    const topics = [{ name: this.#context.view.topic, partitionIndexes: [partition] }]
    const body = { groups: [{ groupId: this.#group, ...reader, topics }], requireStable }
    const answer = (await this.request('OffsetFetch', version, body)).groups[0]!
    const found = answer.topics[0]?.partitions[0]
    const error = errorName(answer.errorCode || (found?.errorCode ?? 0))
    return error === 'NONE' && found !== undefined ? found.committedOffset : error
  }

  forget(): void {
    this.#coordinator = -1
  }

  async #find(): Promise<number> {
    const { view, random } = this.#context
    const nodes = view.nodeIds()
    if (nodes.length === 0) throw new NotConnectedError('no broker known')
    try {
      await this.#client.to(nodes[Math.floor(random() * nodes.length)]!)
      const { coordinators } = await this.#client.request('FindCoordinator', 4, {
        keyType: GROUP,
        coordinatorKeys: [this.#group],
      })
      const found = coordinators[0]!
      if (found.errorCode === 0) return found.nodeId
      throw new NotConnectedError(errorName(found.errorCode))
    } catch (error) {
      throw new NotConnectedError(String(error), { cause: error })
    }
  }
}
