/** A three-node cluster of either side, in which the network, disk and clock of each node can fail. */
import { describeQuorum, KafkaClient } from '@kavka/client'
import type { NodeNetwork } from '../../chaos/machine/node-network.ts'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import type { ComparedCluster, Side } from '../compare/clusters/compared-cluster.ts'
import { stockKafka } from '../compare/clusters/kafka-side.ts'
import { kavka } from '../compare/clusters/kavka-side.ts'
import { untilClusterReady } from '../compare/clusters/whole-cluster.ts'
import { LibcFaults } from './libc-faults.ts'

export const NODE_IDS = [1, 2, 3]

const properties = {
  'min.insync.replicas': '2',
  // Retention must run while a clock is wrong.
  'log.retention.check.interval.ms': '2000',
  'log.initial.task.delay.ms': '2000',
}

export interface FaultyCluster extends ComparedCluster {
  readonly network: NodeNetwork
  libc(nodeId: number): LibcFaults
}

export interface Roles {
  readonly controller: number
  readonly sick: number
  readonly other: number
}

/** The setting of one measurement. */
export interface Trial extends Roles {
  readonly cluster: FaultyCluster
  readonly client: ClusterClient
  /** An unused topic name. */
  readonly topic: string
}

/** Does not start the nodes. */
export async function faultyCluster(side: Side, network: NodeNetwork, library: string): Promise<FaultyCluster> {
  const faults = NODE_IDS.map((nodeId) => new LibcFaults(library, nodeId))
  const libc = (nodeId: number): LibcFaults => faults[nodeId - 1]!
  const options = {
    nodes: NODE_IDS.length,
    properties,
    hosts: NODE_IDS.map((nodeId) => network.host(nodeId)),
    launching: (nodeId: number) => ({ wrapper: network.wrapper(nodeId), environment: libc(nodeId).environment }),
  }
  const cluster = await (side === 'kafka'
    ? stockKafka(options)
    : kavka(side, { ...options, command: undefined, profileDirectory: undefined }))
  return { ...cluster, network, libc }
}

/** Starts the nodes that do not run, and chooses a sick node that is not the active controller. */
export async function prepareRoles(cluster: FaultyCluster): Promise<Roles> {
  for (const nodeId of NODE_IDS) if (!cluster.isRunning(nodeId)) cluster.launch(nodeId)
  await untilClusterReady(cluster)
  const admin = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  const { leaderId: controller } = await describeQuorum(admin).finally(() => admin.close())
  const [other, sick] = NODE_IDS.filter((nodeId) => nodeId !== controller)
  return { controller, sick: sick!, other: other! }
}
