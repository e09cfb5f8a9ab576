import type { AclOperation, AclResource, MetadataImage } from '@kavka/controller'
import type { RouteContext } from '@kavka/http'
import type { Scheduler } from '@kavka/kernel'
import type { ClusterEvidence, NodeId, TrafficReport } from '@kavka/protocol'
import type { SchemaRegistry } from '@kavka/schema-registry'
import type { NodeAction, NodeList } from './contracts/cluster.ts'

/** The process of `kavka cluster` that started this node. */
export interface Supervisor {
  nodes(): Promise<NodeList['nodes']>
  /** Resolves with the reason if the action is not possible, otherwise with null. */
  control(nodeId: number, action: NodeAction): Promise<string | null>
}

export interface Access {
  readonly mayDescribeTopic: (topic: string) => boolean
  mayDescribeAllTransactionalIds(): boolean
  /** If `resource` is omitted, the operation is checked against the cluster resource. */
  may(operation: AclOperation, resource?: AclResource): boolean
}

/**
 * The services that routes need from the node that serves them. Reading from this interface bypasses ACLs, so a route
 * must authorize the request first.
 */
export interface ConsoleNode {
  readonly nodeId: number
  readonly clusterId: string
  readonly version: string
  readonly scheduler: Scheduler
  /** Null unless the node runs under `kavka cluster`. */
  readonly supervisor: Supervisor | null
  /** Aborts when the node stops. */
  readonly stopped: AbortSignal
  image(): MetadataImage
  onImage(listener: () => void): () => void
  hasActiveController(): boolean
  /** Kafka's internal topics and the topic of the schema registry. */
  readonly isInternalTopic: (topic: string) => boolean
  minIsr(topic: string): number
  accessOf(caller: Pick<RouteContext, 'principal' | 'clientHost'>): Access
  /** The evidence for the health verdicts, limited to what `access` allows. */
  health(access: Access): Promise<ClusterEvidence>
  /** Null unless this node runs the schema registry. */
  schemaRegistry(): SchemaRegistry | null
  /** Whether the broker responds to a request. */
  ping(broker: NodeId): Promise<boolean>
  /** Null if the broker does not respond. */
  traffic(broker: NodeId): Promise<readonly TrafficReport[] | null>
}
