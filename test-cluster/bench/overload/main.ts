// `npm run bench -- overload [--sides kafka,kavka] [--rounds N] [--seconds N] [--cores N] [--baseline CHECKOUT]`: three
// nodes with equal CPU quotas at up to five times their capacity. Needs root on Linux. `--baseline` measures another
// build of Kavka. For a short run, use `--sides kavka --rounds 1 --seconds 2`.
// The logs of the nodes are saved in .cache/overload.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { selectKafkaVersion } from '../../support/apache-kafka/kafka-tools.ts'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { peerVersion } from '../compare/clusters/compared-cluster.ts'
import type { ComparedCluster, Side } from '../compare/clusters/compared-cluster.ts'
import { stockKafka } from '../compare/clusters/kafka-side.ts'
import { baselineCommand, kavka } from '../compare/clusters/kavka-side.ts'
import { allInSync, untilClusterReady } from '../compare/clusters/whole-cluster.ts'
import { createAssignedTopic } from '../sick-nodes/assigned-topic.ts'
import { chosen } from '../sick-nodes/chosen.ts'
import { ClusterWatch } from './cluster-watch.ts'
import { canLimitCpu, CpuQuota } from './cpu-quota.ts'
import { BROKERS, PARTITIONS_PER_BROKER, ProducerFleet, TOPIC } from './producer-fleet.ts'
import { methodOf, tableOf } from './report.ts'
import { measureRound, warmUp } from './round.ts'
import type { Figures } from './round.ts'

const LOGS = join(import.meta.dirname, '../../../.cache/overload')
const IN_SYNC_MS_MAX = 120_000

const { values } = parseArgs({
  options: {
    sides: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '4' },
    cores: { type: 'string', default: '0.4' },
    baseline: { type: 'string' },
  },
})
const sides = chosen<Side>('--sides', values.sides, ['kafka', 'kavka'])
const [rounds, seconds, cores] = [Math.ceil(positive('rounds')), positive('seconds'), positive('cores')]
const command = values.baseline === undefined ? undefined : baselineCommand(values.baseline)
if (!canLimitCpu()) fail('This benchmark sets CPU quotas. Run it as root on Linux, with the cgroup CPU controller.')
selectKafkaVersion(peerVersion)

const quotas: CpuQuota[] = []
const results = new Map<Side, readonly Figures[]>()
let current: ComparedCluster | null = null

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => abort(130))
process.on('uncaughtException', (error) => {
  console.error(error)
  abort(1)
})

for (const side of sides) {
  const options = { nodes: BROKERS, properties: { 'min.insync.replicas': '2' } }
  current = await (side === 'kafka'
    ? stockKafka(options)
    : kavka(side, { ...options, command, profileDirectory: undefined }))
  results.set(side, await measure(current))
  await dispose()
}
console.log(`${tableOf(results)}\n\n${methodOf({ rounds, cores, seconds })}`)

async function measure(cluster: ComparedCluster): Promise<Figures[]> {
  for (const nodeId of cluster.nodeIds) cluster.launch(nodeId)
  for (const nodeId of cluster.nodeIds) quotas.push(new CpuQuota(cluster.pid(nodeId)))
  await untilClusterReady(cluster)
  const client = new ClusterClient(cluster.bootstrap)
  const assignments = cluster.nodeIds.flatMap((_, index, ids) =>
    Array.from({ length: PARTITIONS_PER_BROKER }, () => [...ids.slice(index), ...ids.slice(0, index)]),
  )
  await createAssignedTopic(client, TOPIC, assignments)
  const watch = await ClusterWatch.start(cluster, client, TOPIC)
  const all: Figures[] = []
  for (let round = 0; round <= rounds; round++) {
    await allInSync(client, [TOPIC], IN_SYNC_MS_MAX)
    const trial = { cluster, watch, seconds, setLimited, fleet: new ProducerFleet(client, watch) }
    if (round === 0) await warmUp(trial)
    else all.push(await measureRound(trial))
    trial.fleet.close()
    const progress = round === 0 ? 'warmed up' : JSON.stringify(all.at(-1)).replaceAll(/(\.\d)\d+/g, '$1')
    console.error(`${cluster.side} after ${Math.round(process.uptime())} s: ${progress}`)
  }
  mkdirSync(LOGS, { recursive: true })
  for (const nodeId of cluster.nodeIds) writeFileSync(join(LOGS, `${cluster.side}-${nodeId}.log`), cluster.log(nodeId))
  watch.stop()
  client.close()
  return all
}

function setLimited(isLimited: boolean): void {
  for (const quota of quotas) quota.set(isLimited ? cores : null)
}

async function dispose(): Promise<void> {
  await current?.dispose()
  current = null
  for (const quota of quotas.splice(0)) quota.remove()
}

function abort(exitCode: number): void {
  void dispose().finally(() => process.exit(exitCode))
}

function positive(option: 'rounds' | 'seconds' | 'cores'): number {
  const value = Number(values[option])
  return value > 0 ? value : fail(`--${option} must be a positive number, not "${values[option]}".`)
}

function fail(message: string): never {
  console.error(message)
  process.exit(2)
}
