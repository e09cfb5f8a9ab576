// `npm run bench -- floods [--only KIND,…] [--seconds N] [--connections N] [--baseline CHECKOUT]`: the latency of an
// acks=all producer while another client floods its leader with one kind of request.
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { bystanderLatencies } from './bystander.ts'
import { addressOf } from './compare/clusters/compared-cluster.ts'
import { baselineCommand, kavka } from './compare/clusters/kavka-side.ts'
import { untilClusterReady } from './compare/clusters/whole-cluster.ts'
import type { Latencies } from './latencies.ts'
import { createAssignedTopic } from './sick-nodes/assigned-topic.ts'
import { chosen } from './sick-nodes/chosen.ts'
import { flood, floodKinds } from './sick-nodes/flood.ts'

const PARTITIONS = [0, 1, 2, 3, 4, 5]
const WARM_UP_SECONDS = 8
const RAMP_UP_SECONDS = 1.5

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    seconds: { type: 'string', default: '3' },
    connections: { type: 'string', default: '1' },
    baseline: { type: 'string' },
  },
})
const kinds = chosen('--only', values.only, floodKinds)
const seconds = Number(values.seconds)
const command = values.baseline === undefined ? undefined : baselineCommand(values.baseline)
const cluster = await kavka('kavka', { nodes: 3, properties: {}, command, profileDirectory: undefined })
const client = new ClusterClient(cluster.bootstrap)
const cell = (latencies: Latencies): string => `${latencies.at(0.5).toFixed(1)} / ${latencies.at(0.99).toFixed(1)}`
const measure = (): Promise<Latencies> => bystanderLatencies(cluster.bootstrap, 'orders', seconds)

try {
  for (const nodeId of cluster.nodeIds) cluster.launch(nodeId)
  await untilClusterReady(cluster)
  const { nodeId } = await eventually(
    async () => {
      const found = await (await client.anyConnection()).requestInVersion('FindCoordinator', 3, { key: 'noise' })
      return found.errorCode === 0 ? found : null
    },
    { what: 'the group has a coordinator' },
  )
  const replicas = [nodeId, ...cluster.nodeIds.filter((other) => other !== nodeId)]
  await createAssignedTopic(client, 'orders', [replicas])
  await createAssignedTopic(
    client,
    'noise',
    PARTITIONS.map(() => replicas),
  )
  await bystanderLatencies(cluster.bootstrap, 'orders', WARM_UP_SECONDS)
  console.log('| flood | p50 / p99 before, ms | p50 / p99 during, ms | requests sent |\n|---|--:|--:|--:|')
  for (const kind of kinds) {
    const before = await measure()
    const target = { address: addressOf(cluster, nodeId), topic: 'noise', partitions: PARTITIONS }
    const floods = Array.from({ length: Number(values.connections) }, () =>
      flood({ ...target, kind, seconds: seconds + RAMP_UP_SECONDS }),
    )
    const [during, ...sent] = await Promise.all([sleep(RAMP_UP_SECONDS * 1000).then(measure), ...floods])
    console.log(`| ${kind} | ${cell(before)} | ${cell(during)} | ${sent.reduce((sum, count) => sum + count)} |`)
    await sleep(1000)
  }
} finally {
  client.close()
  await cluster.dispose()
}
