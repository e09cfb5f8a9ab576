/** A client's view of the node under test. */
import { loadClientConfig, securityOf } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import { ErrorCode, errorCodesIn, errorName } from '@kavka/protocol'
import type { ApiMessages, ApiName, Encodable, Uuid } from '@kavka/protocol'
import { openConnection } from '../../support/client/open-connection.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import type { MemoryCgroup } from './memory-cgroup.ts'

/** The error of a rejected request, or null if the node has accepted it. */
export type Rejection = string | null

export interface SweepCase {
  readonly properties?: Readonly<Record<string, string>>
  /** Whether the client authenticates with SASL. */
  readonly hasLogin?: boolean
  /** The list below `/api/v1` that shows the created resources. */
  readonly list: string
  /** Set if the node evicts instead of rejecting. Without eviction, this many rounds would exhaust its memory. */
  readonly evictsWithinRounds?: number
  /** Creates more resources. */
  round(node: LimitedNode, round: number): Promise<Rejection>
}

export const TOPIC = 'sweep'
export const PARTITIONS = 100
const CONNECTIONS = 50
const PASSWORD = 'sweep-password'
const SERVICES = ['console', 'rest.proxy', 'schema.registry'].flatMap((service) =>
  ['enable', 'allow.anonymous'].map((key) => [`kavka.${service}.${key}`, 'true'] as const),
)
const LOGIN = `org.apache.kafka.common.security.plain.PlainLoginModule required username="sweep" password="${PASSWORD}"`
const SASL = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': `${LOGIN} user_sweep="${PASSWORD}";`,
}

export const times = <Item>(length: number, item: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => item(index))

function rejectionIn(response: object): Rejection {
  const [code] = errorCodesIn(response)
  if (code === undefined || code === ErrorCode.NONE) return null
  return `${errorName(code)} ${/"errorMessage":"([^"]+)"/.exec(JSON.stringify(response))?.[1] ?? ''}`
}

export class LimitedNode {
  readonly cluster: ProcessCluster
  readonly #hasLogin: boolean
  /** The first ones carry the requests. */
  readonly #connections: BrokerConnection[] = []
  #requestCount = 0
  topicId!: Uuid

  static async create({ properties, hasLogin = false }: SweepCase, { wrapper }: MemoryCgroup): Promise<LimitedNode> {
    const cluster = await ProcessCluster.create({
      nodes: 1,
      properties: { ...Object.fromEntries(SERVICES), ...(hasLogin && SASL), ...properties },
      launching: () => ({ wrapper }),
    })
    return new LimitedNode(cluster, hasLogin)
  }

  private constructor(cluster: ProcessCluster, hasLogin: boolean) {
    this.cluster = cluster
    this.#hasLogin = hasLogin
  }

  /** Resolves when the coordinators have loaded their state. */
  async start(): Promise<void> {
    this.#closeConnections()
    this.cluster.node(1).launch()
    await this.cluster.node(1).serving(120_000)
    for (let count = 0; count < CONNECTIONS; count++) await this.connect()
    await this.send('CreateTopics', { topics: [{ name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1 }] })
    for (const [keyType, key] of ['group', 'transaction', 'group:AAAAAAAAAAAAAAAAAAAAAQ:0'].entries())
      await this.retry('FindCoordinator', { keyType, coordinatorKeys: [key] })
    await this.retry('ListGroups', {})
    await this.retry('ListTransactions', {})
    await this.retry('InitProducerId', { transactionalId: null, transactionTimeoutMs: 60_000 })
    this.topicId = (await this.send('Metadata', { topics: [{ name: TOPIC }] })).topics[0]!.topicId
  }

  async connect(): Promise<BrokerConnection> {
    const { host, client } = this.cluster.ports[0]!
    const login = { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': `${LOGIN};` }
    const properties = { 'bootstrap.servers': this.cluster.bootstrap, ...(this.#hasLogin && login) }
    const security = securityOf(loadClientConfig(properties))
    const connection = await openConnection(host, client, 30_000, security)
    this.#connections.push(connection)
    return connection
  }

  send<Name extends ApiName>(
    name: Name,
    request: Encodable<ApiMessages[Name]['request']>,
  ): Promise<ApiMessages[Name]['response']> {
    return this.#connections[this.#requestCount++ % CONNECTIONS]!.request(name, request)
  }

  /** Sends the requests concurrently, and returns the first rejection. */
  async ask<Name extends ApiName>(
    name: Name,
    requests: readonly Encodable<ApiMessages[Name]['request']>[],
  ): Promise<Rejection> {
    const responses = await Promise.all(requests.map((request) => this.send(name, request)))
    return responses.map(rejectionIn).find((rejection) => rejection !== null) ?? null
  }

  async retry<Name extends ApiName>(name: Name, request: Encodable<ApiMessages[Name]['request']>): Promise<void> {
    const succeeds = async (): Promise<boolean> => {
      const rejection = await this.ask(name, [request])
      if (rejection !== null) throw new Error(rejection)
      return true
    }
    const fatal = (): boolean => !this.cluster.node(1).isRunning
    await eventually(succeeds, { what: `${name} succeeds`, withinMs: 60_000, everyMs: 100, fatal })
  }

  http(
    path: string,
    { headers, ...init }: Omit<RequestInit, 'headers'> & { headers?: Record<string, string> } = {},
  ): Promise<Response> {
    const login = this.#hasLogin && { authorization: `Basic ${btoa(`sweep:${PASSWORD}`)}` }
    return fetch(`${this.cluster.httpAddress(1)}${path}`, { ...init, headers: { ...login, ...headers } })
  }

  /** Throws unless the response is a success or a client error. */
  async submit(path: string, body: object, method = 'POST', type = 'application/json'): Promise<Rejection> {
    const response = await this.http(path, { method, body: JSON.stringify(body), headers: { 'content-type': type } })
    const text = `${response.status} ${await response.text()}`
    if (response.status >= 500) throw new Error(`${method} ${path}: ${text}`)
    return response.ok ? null : text
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closeConnections()
    await this.cluster.dispose()
  }

  #closeConnections(): void {
    for (const connection of this.#connections.splice(0)) connection.close()
  }
}
