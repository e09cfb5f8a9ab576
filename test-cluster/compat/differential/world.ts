import { freePorts } from '@kavka/testkit'
import { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { startKafkaLikeCluster } from '../../support/process/kafka-like-cluster.ts'
import type { ApiCases } from './case.ts'
import { Side } from './side.ts'
import type { Node } from './side.ts'

/** A cluster configuration, its initial state, and the cases that run on it. */
export interface World {
  readonly name: string
  readonly nodes: number
  readonly properties?: Readonly<Record<string, string>>
  /** Adds a listener named LOGIN to the only node. */
  readonly hasLogin?: boolean
  prepare(side: Side): Promise<void>
  readonly cases: readonly ApiCases[]
}

const kafkaTestProperties = (nodes: number): Readonly<Record<string, string>> => ({
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  'transaction.state.log.replication.factor': String(Math.min(3, nodes)),
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'log.cleaner.dedupe.buffer.size': '16777216',
})

export interface RunningSide {
  readonly side: Side
  dispose(): Promise<void>
}

export async function startKafka(
  { nodes, properties = {}, hasLogin = false }: World,
  startedMs: number,
): Promise<RunningSide> {
  const withLogin = await loginAddress(hasLogin)
  const cluster = await KafkaCluster.start({
    nodes,
    properties,
    moreListeners: withLogin.map((address) => `LOGIN://${address}`),
  })
  const under = {
    nodes: addresses(cluster.bootstrap),
    controllers: addresses(cluster.controllers),
    withLogin: withLogin.flatMap(addresses),
    kill: (nodeId: number) => cluster.end(nodeId, 'SIGKILL'),
  }
  const side = new Side(under, startedMs)
  return { side, dispose: () => disposeOf(side, cluster) }
}

/**
 * Starts Kavka with the same settings as the Kafka test cluster, and with Kafka's defaults instead of the stricter test
 * defaults.
 */
export async function startKavka(
  { nodes, properties = {}, hasLogin = false }: World,
  startedMs: number,
): Promise<RunningSide> {
  const withLogin = await loginAddress(hasLogin)
  const cluster = await startKafkaLikeCluster({
    nodes,
    properties: { ...kafkaTestProperties(nodes), ...properties },
    moreListeners: withLogin.map((address) => `LOGIN://${address}`),
  })
  const controllers = cluster.ports.map(({ host, controller }) => ({ host, port: controller }))
  const side = new Side(
    {
      nodes: addresses(cluster.bootstrap),
      controllers,
      withLogin: withLogin.flatMap(addresses),
      kill: (nodeId) => cluster.node(nodeId).signal('SIGKILL'),
    },
    startedMs,
  )
  return { side, dispose: () => disposeOf(side, cluster) }
}

async function loginAddress(hasLogin: boolean): Promise<readonly string[]> {
  return hasLogin ? (await freePorts(1)).map((port) => `127.0.0.1:${port}`) : []
}

async function disposeOf(side: Side, cluster: { dispose(): Promise<void> }): Promise<void> {
  side.close()
  await cluster.dispose()
}

function addresses(bootstrap: string): Node[] {
  return bootstrap.split(',').map((address) => {
    const [host, port] = address.split(':') as [string, string]
    return { host, port: Number(port) }
  })
}
