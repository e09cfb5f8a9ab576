/** What the node needs to know to serve an HTTP service, and what it offers to the service. */
import type { BrokerConnector, HttpService, Peers, ReadBudget, Route } from '@kavka/http'
import type { ClientDeps } from '@kavka/client'
import type { AuditTrail } from '@kavka/controller'
import type { HeapBudget, Metrics } from '@kavka/kernel'
import type { FailedAttempts, FairShares, HttpLogins, NodeSecurity } from '@kavka/network'
import type { PeerServices } from '@kavka/broker'
import type { AdminHttp } from '../http/admin-http.ts'
import type { BrokerConnectorDeps } from '../http/broker-connector.ts'
import type { HttpFeature } from '../http/console-access.ts'
import type { World } from '../world/world.ts'
import type { ConsoleNodeDependencies } from './console-node.ts'
import type { NodeSettings } from './node-settings.ts'
import type { SchemaRegistrySlot } from './registry-slot.ts'

export interface HttpApisDependencies
  extends ConsoleNodeDependencies, Omit<BrokerConnectorDeps, 'scheduler' | 'net'>, Pick<World, 'net' | 'process'> {
  readonly peerServices: PeerServices
  readonly http: AdminHttp
  readonly schemaRegistry: SchemaRegistrySlot
  readonly audit: AuditTrail
  readonly metrics: Metrics
  readonly heapBudget: HeapBudget
  readonly nodeSecurity: NodeSecurity
  readonly shares: FairShares
  readonly guesses: FailedAttempts
  readonly logins: HttpLogins
  readonly extraRoutes?: readonly Route[]
}

export interface ServiceDependencies extends HttpApisDependencies {
  /** Every request acts as User:ANONYMOUS. */
  readonly isAnonymous: boolean
  readonly brokerConnector: BrokerConnector
  readonly readBudget: ReadBudget
  /** The same service on other brokers. */
  readonly peers: Peers
  /**
   * For Kafka clients that act as the node itself and are not subject to ACLs or quotas. Set `bootstrap.servers` to
   * `brokerConnector.bootstrap`.
   */
  readonly nodeClientDeps: ClientDeps
}

export interface ServiceDeclaration extends HttpFeature {
  readonly readOnly: boolean
  readonly requestBytesMax: number
  readonly streamsMax: number
  readonly corsOrigins: readonly string[]
  /** A mistake in the service's own settings, as a message for the operator. */
  readonly settingsError: string | null
  /** Called before the node has joined the cluster. */
  create(settings: NodeSettings, deps: ServiceDependencies): Promise<HttpService>
}
