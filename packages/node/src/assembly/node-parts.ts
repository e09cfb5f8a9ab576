/** What a node is assembled from, and the parts that result. */
import type { Route } from '@kavka/http'
import type { Logger, Metrics } from '@kavka/kernel'
import type { Listener, NodeSecurity } from '@kavka/network'
import type { Supervisor } from '@kavka/console'
import type { World } from '../world/world.ts'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'
import type { SchemaRegistrySlot } from './registry-slot.ts'
import type { HandlerTables } from './services.ts'
import type { Monitoring, ProcessMonitoring } from './node-settings.ts'

/** A node's environment, version, metrics and logger. */
export interface NodeDependencies extends World {
  readonly version: string
  /** The commit that the code was built from, if it is known. */
  readonly commit?: string | null
  /** Must be exclusive to this node, because its metric names are registered at startup. */
  readonly metrics: Metrics
  readonly logger: Logger
  /** Called after all components are created and before any starts, so that a simulation can observe them. */
  readonly assembled?: (parts: NodeParts) => void
  /** Set under `kavka cluster`, whose console can kill, pause and restart nodes. */
  readonly supervisor?: Supervisor
  /** Set under `kavka.processes`. It receives this node's monitoring, and returns what the HTTP port serves. */
  readonly monitorHost?: (own: ProcessMonitoring) => Monitoring
  /** Additional routes that are served together with the console's routes. Tests of the HTTP API layer use them. */
  readonly extraRoutes?: readonly Route[]
}

/** The components of a node. */
export interface NodeParts {
  readonly metadata: MetadataSide
  /** Null without the broker role. */
  readonly broker: BrokerSide | null
  readonly tables: HandlerTables
  readonly listeners: readonly Listener[]
  readonly nodeSecurity: NodeSecurity
  readonly schemaRegistry: SchemaRegistrySlot
  /** See RunningNode. */
  readonly failed: Promise<Error>
}
