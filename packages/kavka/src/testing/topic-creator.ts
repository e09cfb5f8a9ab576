/** Creates topics for `cluster.createTopic` and `cluster.produce`, and waits for their leaders. */
import { ApiKey, ErrorCode, errorName } from '@kavka/protocol'
import type { CreateTopicsResponse } from '@kavka/protocol'
import type { TopicOptions } from '../testing.ts'
import { isResponsive } from './cluster-view.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ClusterWaits } from './cluster-waits.ts'
import type { Member } from './member.ts'
import { checkNames } from '../library/known-names.ts'
import type { KnownNames } from '../library/known-names.ts'

const REPLICAS_MAX = 3
/** How long to wait for an unresponsive controller before retrying. */
const RESPONSE_TIMEOUT_MS = 1_000
const topicNames: KnownNames<TopicOptions> = { partitions: true, replicas: true, config: true }

export class TopicCreator {
  readonly #view: ClusterView
  readonly #waits: ClusterWaits

  constructor(view: ClusterView, waits: ClusterWaits) {
    this.#view = view
    this.#waits = waits
  }

  async create(name: string, options: TopicOptions): Promise<void> {
    checkNames('cluster.createTopic', options, topicNames)
    const { errorCode, errorMessage } = await this.#waits.skippingToFailover(this.#request(name, options))
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`cluster.createTopic: failed to create ${name} (${errorName(errorCode)}): ${errorMessage}`)
    await this.#served(name, options.partitions ?? 1)
  }

  /**
   * Called when no node knows the topic. The topic may still exist, because another caller may be creating it or the
   * nodes that know it may be down.
   */
  async createIfMissing(name: string): Promise<void> {
    const { errorCode, errorMessage } = await this.#waits.skippingToFailover(this.#request(name, {}))
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) {
      throw new Error(`cluster.produce: failed to create ${name} (${errorName(errorCode)}): ${errorMessage}`)
    }
    await this.#served(
      name,
      await this.#waits.until(`the metadata of ${name}`, () => this.#view.partitionCount(name) || null),
    )
  }

  async #request(
    name: string,
    { partitions = 1, replicas, config = {} }: TopicOptions,
  ): Promise<CreateTopicsResponse['topics'][number]> {
    const topic = {
      name,
      numPartitions: partitions,
      replicationFactor: replicas ?? Math.min(this.#view.members.size, REPLICAS_MAX),
      assignments: [],
      configs: Object.entries(config).map(([key, value]) => ({ name: key, value: String(value) })),
    }
    const isNew = this.#view.partitionCount(name) === 0
    let isInDoubt = false
    return this.#waits.until(`the creation of topic ${name}`, async () => {
      const member = this.#view.contactNode()
      if (member === null) return null
      const response = await this.#waits.unless(
        () => !isResponsive(member),
        this.#ask<CreateTopicsResponse>(member, ApiKey.CreateTopics, 7, {
          topics: [topic],
          timeoutMs: RESPONSE_TIMEOUT_MS,
          validateOnly: false,
        }),
      )
      const [created] = response?.topics ?? []
      if (created !== undefined && created.errorCode !== ErrorCode.REQUEST_TIMED_OUT) {
        return isInDoubt && created.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
          ? { ...created, errorCode: ErrorCode.NONE }
          : created
      }
      // The node or the controller did not respond, but may have created the topic.
      isInDoubt = isNew
      return null
    })
  }

  async #served(name: string, partitions: number): Promise<void> {
    await this.#waits.skippingToFailover(
      this.#waits.until(`a leader for every partition of ${name}`, () =>
        this.#view.isServed(name, partitions) ? true : null,
      ),
    )
  }

  /** Calls the node's request handler directly, as if a client had connected. */
  async #ask<Response>(member: Member, apiKey: number, apiVersion: number, request: unknown): Promise<Response> {
    const table = member.parts!.tables.broker!
    const handled = await table.handlers
      .find(({ api }) => api.key === apiKey)!
      .handle(request, {
        apiKey,
        apiVersion,
        correlationId: 0,
        clientId: 'kavka/testing',
        listener: 'PLAINTEXT',
        listenerRole: 'broker',
        securityProtocol: 'PLAINTEXT',
        principal: { type: 'User', name: 'ANONYMOUS' },
        connectionId: '',
        clientHost: '127.0.0.1',
      })
    if (handled.kind !== 'response') throw new Error(`kavka/testing: no response to API ${apiKey}`)
    return handled.body as Response
  }
}
