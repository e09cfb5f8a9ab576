/** What the REST Proxy needs from its node. */
import type { ClientDeps } from '@kavka/client'
import type { BrokerConnector, HttpClient, Peers, PrincipalClients, ReadBudget, ServiceContext } from '@kavka/http'
import type { Logger, Metrics, Scheduler, SchemaRules } from '@kavka/kernel'
import type { SchemaRegistry } from '@kavka/schema-registry'
import type { ProxyMetrics } from './proxy-metrics.ts'
import { RestCode, RestError } from './rest-error.ts'

export interface ProxyOptions {
  readonly nodeId: number
  readonly clusterId: string
  /** All requests have the same principal, so per-user limits do not apply. */
  readonly isAnonymous: boolean
  readonly requestBytesMax: number
  readonly bufferBytesMax: number
  readonly consumersMax: number
  readonly instanceTimeoutMs: number
  /** False while the schema registry is in read-only mode. */
  readonly registersSchemas: boolean
}

export interface ProxyNode {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly metrics: Metrics
  readonly connector: BrokerConnector
  readonly peers: Peers
  readonly readBudget: ReadBudget
  /** For the clients that read and write the state of consumer instances. */
  readonly nodeClientDeps: ClientDeps
  /** Null if the schema registry is disabled. */
  readonly registry: SchemaRegistry | null
  /** The brokers that are not fenced. */
  liveBrokers(): readonly number[]
  /** Null if the topic does not validate schemas. */
  schemaRulesOf(topic: string): SchemaRules | null
  /** Creates a topic with one partition on behalf of the node. The error is a message. Null if the topic exists now. */
  createTopic(name: string, configs: Readonly<Record<string, string>>): Promise<string | null>
  /** Checks the ACLs, and writes a denial to the audit log. */
  may(client: HttpClient, operation: 'Read' | 'Write', type: 'Topic' | 'Group', name: string): boolean
}

/** What the parts of the REST Proxy share. */
export interface ProxyDeps extends ProxyNode {
  readonly options: ProxyOptions
  readonly clients: PrincipalClients
  readonly counts: ProxyMetrics
}

export function clientOf({ principal, clientHost }: ServiceContext): HttpClient {
  return { principal, host: clientHost }
}

/** Throws a 403 error. */
export function authorize(node: Pick<ProxyNode, 'may'>, ...check: Parameters<ProxyNode['may']>): void {
  if (node.may(...check)) return
  const [{ principal }, operation, type, name] = check
  const error = `${type.toUpperCase()}_AUTHORIZATION_FAILED`
  throw new RestError(
    RestCode.FORBIDDEN,
    `User:${principal.name} lacks ${operation} permission on ${type.toLowerCase()} ${name} (${error})`,
  )
}

/** Clients with the same key have the same permissions. */
export function clientKeyOf({ principal, host }: HttpClient): string {
  return JSON.stringify([principal.name, host])
}
