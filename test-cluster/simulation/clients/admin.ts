/**
 * Sends admin requests, which any broker forwards to the active controller. Responses are recorded in the history for
 * R17.
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  AlterPartitionReassignmentsResponse,
  CreatePartitionsResponse,
  CreateTopicsResponse,
  DeleteRecordsResponse,
  DeleteTopicsResponse,
  IncrementalAlterConfigsResponse,
  ListPartitionReassignmentsResponse,
  NodeId,
  TopicPartition,
} from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { FOLLOWED_CONFIG } from '../invariants/metadata/admin-history.ts'
import type { AdminOperation } from '../invariants/metadata/admin-history.ts'
import { ask } from './ask.ts'
import type { Request } from './ask.ts'
import { Client } from './client.ts'

/** The timeout in the request. The client waits slightly longer. */
const TIMEOUT_MS = 3_000
const EXTRA_WAIT_MS = 500
const SET = 0
const TOPIC_RESOURCE = 2

interface Answered<Response> {
  /** Null if there was no response. */
  readonly answer: Response | null
  /** The number of times that a controller had processed the request before the last attempt. */
  readonly timesBefore: number
}

export class Admin {
  readonly client: Client
  readonly #reach: 'any-node' | 'one-node'
  #node: NodeId | null = null
  #requests = 0

  /**
   * With `one-node`, the client keeps using the same node until that node fails to respond. The client may then switch
   * to another node.
   */
  constructor(name: string, address: number, cluster: Cluster, reach: 'any-node' | 'one-node' = 'any-node') {
    this.client = new Client(name, address, cluster)
    this.#reach = reach
  }

  /** Uses this node until it fails to respond. */
  keepTo(node: NodeId): void {
    this.#node = node
  }

  async createTopic(name: string, partitions: number, configs: Readonly<Record<string, string>>): Promise<boolean> {
    const errorCode = await this.#create(name, partitions, configs, {
      kind: 'create',
      partitions,
      value: configs[FOLLOWED_CONFIG] ?? '',
    })
    return errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
  }

  /** Sends a validate-only request to the controller. */
  async exists(name: string): Promise<void> {
    await this.#create(name, 1, {}, { kind: 'validate-create' })
  }

  async deleteTopic(name: string): Promise<void> {
    const request = { apiKey: ApiKey.DeleteTopics, apiVersion: 6, body: { topics: [{ name }], timeoutMs: TIMEOUT_MS } }
    await this.#recorded<DeleteTopicsResponse>(
      name,
      { kind: 'delete' },
      request,
      ({ responses }) => responses[0]?.errorCode,
    )
  }

  async addPartitions(name: string, count: number): Promise<void> {
    const body = { topics: [{ name, count, assignments: null }], timeoutMs: TIMEOUT_MS, validateOnly: false }
    const request = { apiKey: ApiKey.CreatePartitions, apiVersion: 3, oldestApiVersion: 0, body }
    await this.#recorded<CreatePartitionsResponse>(
      name,
      { kind: 'add-partitions', count },
      request,
      ({ results }) => results[0]?.errorCode,
    )
  }

  async alterConfig(topic: string, key: string, value: string): Promise<void> {
    const resources = [
      { resourceType: TOPIC_RESOURCE, resourceName: topic, configs: [{ name: key, configOperation: SET, value }] },
    ]
    const request = {
      apiKey: ApiKey.IncrementalAlterConfigs,
      apiVersion: 1,
      oldestApiVersion: 0,
      body: { resources, validateOnly: false },
    }
    const operation: AdminOperation = { kind: 'alter', value: key === FOLLOWED_CONFIG ? value : null }
    await this.#recorded<IncrementalAlterConfigsResponse>(
      topic,
      operation,
      request,
      ({ responses }) => responses[0]?.errorCode,
    )
  }

  async unregister(brokerId: NodeId): Promise<void> {
    await this.#request({ apiKey: ApiKey.UnregisterBroker, apiVersion: 0, body: { brokerId } })
  }

  /** If `through` is set, the request is sent only to that node. */
  async electLeaders(through?: NodeId): Promise<void> {
    const body = { electionType: 0, topicPartitions: null, timeoutMs: TIMEOUT_MS }
    await this.#request({ apiKey: ApiKey.ElectLeaders, apiVersion: 2, oldestApiVersion: 0, body }, through)
  }

  /** A null `target` cancels the reassignment. */
  async reassign({ topic, partition }: TopicPartition, target: readonly NodeId[] | null): Promise<void> {
    const { reassignments } = this.client.cluster
    const pending = reassignments.invoked(topic, partition, target)
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, replicas: target }] }]
    const body = { timeoutMs: TIMEOUT_MS, allowReplicationFactorChange: true, topics }
    const request = { apiKey: ApiKey.AlterPartitionReassignments, apiVersion: 1, oldestApiVersion: 0, body }
    const { answer, timesBefore } = await this.#request<AlterPartitionReassignmentsResponse>(request)
    reassignments.answered(pending, answer?.responses[0]?.partitions[0]?.errorCode ?? null, timesBefore)
  }

  async listReassignments(): Promise<void> {
    const { reassignments, world } = this.client.cluster
    const askedMs = world.nowMs
    const request = {
      apiKey: ApiKey.ListPartitionReassignments,
      apiVersion: 0,
      body: { timeoutMs: TIMEOUT_MS, topics: null },
    }
    const { answer } = await this.#request<ListPartitionReassignmentsResponse>(request)
    if (answer?.errorCode !== ErrorCode.NONE) return
    const listed = answer.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex, ...sets }) => ({ ...sets, topic, partition: partitionIndex })),
    )
    reassignments.listed(listed, askedMs)
  }

  /** An offset of -1 deletes all committed records. */
  async deleteRecords(
    leader: NodeId,
    { topic: name, partition: partitionIndex }: TopicPartition,
    offset: number,
    timeoutMs: number,
  ): Promise<boolean> {
    const body = { topics: [{ name, partitions: [{ partitionIndex, offset }] }], timeoutMs }
    const request = { apiKey: ApiKey.DeleteRecords, apiVersion: 2, oldestApiVersion: 0, body }
    const { tierHistory, replication, deliveries } = this.client.cluster
    deliveries.deletionRequested({ topic: name, partition: partitionIndex })
    const endings: (() => void)[] = []
    let hasEnded = false
    const answer = await ask<DeleteRecordsResponse>(this.client, leader, request, timeoutMs + EXTRA_WAIT_MS, {
      arriving: (node) => {
        const view = tierHistory && node.replicas?.partition({ topic: name, partition: partitionIndex })
        // A node that is still starting serves the request once it has its partitions.
        const topicId = view?.topicId ?? this.client.cluster.image.topics.byName.get(name)?.id
        if (tierHistory === null || topicId === undefined) return
        const truth = replication.truth.of(topicId, name, partitionIndex)
        const end = tierHistory.deletionArrived(truth, offset)
        if (hasEnded) end()
        else endings.push(end)
      },
    })
    hasEnded = true
    for (const end of endings) end()
    return answer?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE
  }

  #create(
    name: string,
    numPartitions: number,
    configs: Readonly<Record<string, string>>,
    operation: AdminOperation,
  ): Promise<number | null> {
    const { replicationFactor } = this.client.cluster.swarm
    const topic = {
      name,
      numPartitions,
      replicationFactor,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    }
    const body = { topics: [topic], timeoutMs: TIMEOUT_MS, validateOnly: operation.kind === 'validate-create' }
    const request = { apiKey: ApiKey.CreateTopics, apiVersion: 7, oldestApiVersion: 2, body }
    return this.#recorded<CreateTopicsResponse>(name, operation, request, ({ topics }) => topics[0]?.errorCode)
  }

  async #recorded<Response extends object>(
    topic: string,
    operation: AdminOperation,
    request: Request,
    errorCodeIn: (answer: Response) => number | undefined,
  ): Promise<number | null> {
    const { history } = this.client.cluster
    const pending = history.invoked(topic, operation)
    const { answer, timesBefore } = await this.#request<Response>(request)
    const errorCode = answer === null ? null : (errorCodeIn(answer) ?? null)
    history.answered(pending, errorCode, timesBefore)
    return errorCode
  }

  async #request<Response extends object>(request: Request, through?: NodeId): Promise<Answered<Response>> {
    const { client } = this
    const { repeated } = client.cluster
    const clientId = `${client.name}/${this.#requests++}`
    const to = through ?? this.#node ?? client.anyNode()
    if (this.#reach === 'one-node') this.#node = to
    repeated.expect(clientId)
    const answer = await ask<Response>(client, to, { ...request, clientId }, TIMEOUT_MS + EXTRA_WAIT_MS)
    if (answer === null && this.#node !== null && client.random.unit() < 0.5) this.#node = null
    return { answer, timesBefore: repeated.answered(clientId) }
  }
}
