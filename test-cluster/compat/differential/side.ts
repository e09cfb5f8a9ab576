import {
  createTopicsRequestCodec,
  createTopicsResponseCodec,
  decodeResponse,
  describeConfigsRequestCodec,
  describeConfigsResponseCodec,
  encodeRequestFrame,
  errorName,
  incrementalAlterConfigsRequestCodec,
  incrementalAlterConfigsResponseCodec,
  listOffsetsRequestCodec,
  listOffsetsResponseCodec,
  metadataRequestCodec,
  metadataResponseCodec,
} from '@kavka/protocol'
import type { CreateTopicsRequest, Encodable, MessageCodec, Uuid } from '@kavka/protocol'
import { eventually } from '../../support/process/eventually.ts'
import { CLIENT_ID, Exchange } from './exchange.ts'
import type { Reaction } from './exchange.ts'
import { logIn } from './login.ts'
import type { Login } from './login.ts'

const TOPIC = 2
/**
 * A topic that is created during setup. Its configuration is used to check that a broker has caught up with the
 * controller.
 */
export const MARKER = 'marker'

export interface Node {
  readonly host: string
  readonly port: number
  /** The client's source address, if it matters. */
  readonly from?: string
  /** The client's credentials, for a listener that requires authentication. */
  readonly login?: Login
}

/** The interface of a Kafka or Kavka cluster that cases use. */
export interface ClusterUnderTest {
  /** The client listeners, in node ID order starting at 1. */
  readonly nodes: readonly Node[]
  /** The controller listeners of the same nodes. */
  readonly controllers: readonly Node[]
  /** The SASL listener of node 1. Empty in most cluster configurations. */
  readonly withLogin: readonly Node[]
  /** `kill -9`. */
  kill(nodeId: number): Promise<void>
}

/** The operations that cases can run on one side of the comparison, Apache Kafka or Kavka. */
export class Side {
  readonly cluster: ClusterUnderTest
  readonly #exchanges = new Map<Node, Exchange>()
  readonly #ids = new Map<string, Uuid>()
  #marks = 0
  /** The base time for record timestamps, which is the same on both sides. */
  readonly startedMs: number

  constructor(cluster: ClusterUnderTest, startedMs: number) {
    this.cluster = cluster
    this.startedMs = startedMs
  }

  /** Sends a setup request, whose response is not compared. Throws if there is no response. */
  async ask<Request, Response>(
    request: MessageCodec<Request>,
    response: MessageCodec<Response>,
    apiVersion: number,
    body: Encodable<Request>,
    node = this.cluster.nodes[0]!,
  ): Promise<Response> {
    const reaction = await this.send(
      (correlationId) =>
        Buffer.concat(
          encodeRequestFrame({ codec: request, apiVersion, correlationId, clientId: CLIENT_ID, request: body }),
        ),
      node,
    )
    if (reaction.kind !== 'answer') throw new Error(`${request.name} ${apiVersion}: ${reaction.kind}`)
    return decodeResponse(response, apiVersion, reaction.frame).response
  }

  async send(frameOf: (correlationId: number) => Buffer, node = this.cluster.nodes[0]!): Promise<Reaction> {
    let exchange = this.#exchanges.get(node)
    if (exchange?.isOpen !== true) {
      exchange = await Exchange.open(node)
      if (node.login !== undefined) await logIn(exchange, node.login)
      this.#exchanges.set(node, exchange)
    }
    return exchange.send(frameOf)
  }

  /** Creates a topic and waits until every partition has a leader. */
  async createTopic(
    topic: Encodable<CreateTopicsRequest['topics'][number]> & { readonly name: string },
  ): Promise<void> {
    const { topics } = await this.ask(createTopicsRequestCodec, createTopicsResponseCodec, 7, {
      topics: [{ numPartitions: 1, replicationFactor: 1, ...topic }],
      timeoutMs: 10_000,
    })
    const { errorCode, errorMessage } = topics[0]!
    if (errorCode !== 0) throw new Error(`topic ${topic.name}: ${errorName(errorCode)} ${errorMessage}`)
    await eventually(
      async () => {
        const { topics } = await this.ask(metadataRequestCodec, metadataResponseCodec, 12, {
          topics: [{ name: topic.name }],
          allowAutoTopicCreation: false,
        })
        const { errorCode, topicId, partitions } = topics[0]!
        this.#ids.set(topic.name, topicId)
        if (errorCode !== 0) return false
        for (const partition of partitions) if (!(await this.#isServed(topic.name, partition))) return false
        return true
      },
      { what: `${topic.name} is served`, everyMs: 10 },
    )
  }

  /** The metadata can name a leader before that broker is ready to serve. */
  async #isServed(
    name: string,
    { partitionIndex, leaderId }: { readonly partitionIndex: number; readonly leaderId: number },
  ): Promise<boolean> {
    if (leaderId < 0) return false
    const asked = { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex, timestamp: -1 }] }] }
    const { topics } = await this.ask(
      listOffsetsRequestCodec,
      listOffsetsResponseCodec,
      5,
      asked,
      this.cluster.nodes[leaderId - 1],
    )
    return topics[0]!.partitions[0]!.errorCode === 0
  }

  /**
   * Waits until node 1 has applied all controller changes so far. This works because brokers apply metadata in order.
   */
  async settled(): Promise<void> {
    const value = String((this.#marks += 1))
    const resource = { resourceType: TOPIC, resourceName: MARKER }
    await this.ask(incrementalAlterConfigsRequestCodec, incrementalAlterConfigsResponseCodec, 1, {
      resources: [{ ...resource, configs: [{ name: 'retention.ms', configOperation: 0, value }] }],
    })
    await eventually(
      async () => {
        const { results } = await this.ask(describeConfigsRequestCodec, describeConfigsResponseCodec, 4, {
          resources: [{ ...resource, configurationKeys: ['retention.ms'] }],
        })
        return results[0]!.configs[0]?.value === value
      },
      { what: 'a broker follows the controller', everyMs: 5 },
    )
  }

  /** Returns the ID of a topic created by `createTopic`. */
  idOf = (topic: string): Uuid => {
    const id = this.#ids.get(topic)
    if (id === undefined) throw new Error(`no topic ${topic} was created by a preparation`)
    return id
  }

  get topicIds(): ReadonlyMap<string, Uuid> {
    return this.#ids
  }

  close(): void {
    for (const exchange of this.#exchanges.values()) exchange.close()
  }
}
