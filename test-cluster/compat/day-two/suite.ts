import { ClusterClient } from '../../support/client/cluster-client.ts'
import { kafkaClasspath, streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { QuorumOperator } from '../../scenarios/quorum/quorum-operator.ts'
import { diskOf } from '../../support/load/log-directory-moves.ts'
import type { CompatSuite } from '../check.ts'
import { pythonWith } from '../python-environment.ts'
import { PaymentLoad, SHARE_GROUP } from './payment-load.ts'
import { steps } from './steps.ts'

const LOG_CHARACTERS = 3_000
/** Fewer internal partitions keep five nodes and their clients within two cores. */
const properties = {
  'transaction.state.log.num.partitions': '6',
  'share.coordinator.state.topic.num.partitions': '6',
  'log.cleaner.backoff.ms': '500',
  // The log cleaner compacts only below the checkpointed recovery point.
  'log.flush.offset.checkpoint.interval.ms': '1000',
}

/** Grows, rebalances and shrinks a cluster under the load of third-party clients. Requires Java and Python. */
export const dayTwoSuite: CompatSuite = {
  name: 'day-two operations',
  pace: 'long',
  hasOwnClusters: true,
  install: () => {
    kafkaClasspath()
    streamsClasspath()
    pythonWith('confluent-kafka')
    return Promise.resolve()
  },
  checks: [{ name: 'one node grows to five and shrinks to three, with kill -9 in each step', run: growAndShrink }],
}

async function growAndShrink(): Promise<void> {
  const cluster = await ProcessCluster.create({ nodes: 1, properties })
  const operator = new QuorumOperator(cluster)
  for (const autoJoin of [true, true, false, false]) await cluster.defineNode({ autoJoin })
  for (const { nodeId } of cluster.nodes)
    operator.configure(nodeId, { 'log.dirs': `${diskOf(cluster, nodeId, 'a')},${diskOf(cluster, nodeId, 'b')}` })
  const client = new ClusterClient(cluster.bootstrap)
  let load: PaymentLoad | null = null
  try {
    await operator.start(1)
    await operator.run(
      `config set group ${SHARE_GROUP} share.auto.offset.reset=earliest share.isolation.level=read_committed`,
    )
    load = await PaymentLoad.start(cluster.bootstrap, client)
    await load.progresses('on one node')
    for (const step of steps) {
      const startMs = performance.now()
      await step.run(operator, client)
      await operator.run('cluster health --wait --timeout 100')
      await load.progresses(`after "${step.name}"`)
      console.log(`  ${step.name} (${Math.round((performance.now() - startMs) / 1_000)} s)`)
    }
    console.log(`  verified ${await load.verify()}`)
  } catch (error) {
    const logs = cluster.nodes
      .filter(({ isRunning }) => isRunning)
      .map((node) => `--- node ${node.nodeId}\n${node.log().slice(-LOG_CHARACTERS)}`)
    throw new Error(`${String(error)}\n${logs.join('\n')}`, { cause: error })
  } finally {
    load?.dispose()
    client.close()
    await cluster.dispose()
  }
}
