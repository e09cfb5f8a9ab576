import { setTimeout as sleep } from 'node:timers/promises'
import { ErrorCode } from '@kavka/protocol'
import { Kafka, logLevel } from 'kafkajs'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { checkVersions, finalize } from './finalize-upgrade.ts'
import { allInSync } from '../../support/load/in-sync.ts'
import type { Verdict } from '../../support/load/verdict.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

export interface UpgradeOptions {
  /** The `kavka` command of the version that the cluster starts with. */
  readonly from: string
  /** The pause after each step. */
  readonly restMs: number
  readonly log?: (line: string) => void
}

export interface UpgradeReport {
  readonly verdict: Verdict
  /** The number of writes rejected because too few replicas were in sync. */
  readonly refused: number
  /** True if the group's committed offsets survived the upgrade. */
  readonly offsetsKept: boolean
}

const TOPIC = 'payments'
const PARTITIONS = 6
const COMMITTED = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, offset: String(partition + 1) }))

type Restart = readonly [nodeId: number, version: 'old' | 'new', signal?: NodeJS.Signals]

/** An upgrade, a rollback and a second upgrade. Each version must also recover from a crash of the other. */
const RESTARTS: readonly Restart[] = [
  [3, 'new'],
  [1, 'new'],
  [2, 'new'],
  [3, 'old', 'SIGKILL'],
  [2, 'old'],
  [1, 'old'],
  [1, 'new', 'SIGKILL'],
  [2, 'new'],
  [3, 'new'],
]

/** Upgrades a cluster node by node under write load, rolls it back, upgrades it again and finalizes the upgrade. */
export async function rollingUpgrade({ from, restMs, log = () => {} }: UpgradeOptions): Promise<UpgradeReport> {
  const cluster = await ProcessCluster.create()
  try {
    for (const node of cluster.nodes) node.command = from
    await cluster.startAll()
    const load = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: TOPIC, partitions: PARTITIONS })
    await commitOffsets(cluster.bootstrap)
    const topics = [TOPIC]
    const restart = async ([nodeId, version, signal = 'SIGTERM']: Restart): Promise<void> => {
      const node = cluster.node(nodeId)
      const startedMs = performance.now()
      await node.signal(signal)
      node.command = version === 'old' ? from : kavkaCommand
      node.launch()
      await node.serving()
      const servingMs = performance.now()
      await eventually(
        () => {
          load.assertAlive()
          return load.allWroteSince(servingMs)
        },
        { what: `writes continue with node ${nodeId} of the ${version} version` },
      )
      // All nodes must understand the metadata that the controller writes for this topic.
      topics.push(`made-at-step-${topics.length}`)
      await load.client.createTopic(topics.at(-1)!, {
        partitions: 3,
        replicationFactor: 3,
        configs: { 'retention.ms': '1000000' },
      })
      await eventually(() => setsLimit(load.client), { what: 'a quota can be set' })
      await allInSync(load, TOPIC)
      await sleep(restMs)
      log(
        `node ${nodeId} runs the ${version} version: longest gap ${load.longestGapMs(startedMs, performance.now()).toFixed(0)} ms, ${load.acknowledgedCount()} batches acknowledged`,
      )
    }
    for (const step of RESTARTS) await restart(step)
    await checkVersions(cluster)
    await finalize(cluster)
    // Without a new format level, the finalization has changed nothing.
    await restart([2, 'old', 'SIGKILL'])
    await restart([2, 'new'])
    // The old version must not have changed the replicas of node 2, which now become leaders.
    await restart([1, 'new', 'SIGKILL'])
    await restart([3, 'new'])
    for (const topic of topics) await allInSync(load, topic)
    await load.stop()
    const verdict = await load.verify()
    const refused = load.errorCount('NOT_ENOUGH_REPLICAS') + load.errorCount('NOT_ENOUGH_REPLICAS_AFTER_APPEND')
    load.close()
    return { verdict, refused, offsetsKept: await areOffsetsKept(cluster.bootstrap) }
  } catch (error) {
    throw new Error(
      `${String(error)}\n${cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`).join('\n')}`,
      { cause: error },
    )
  } finally {
    await cluster.dispose()
  }
}

async function setsLimit(client: ClusterClient): Promise<boolean> {
  const entity = [{ entityType: 'user', entityName: 'shop' }]
  const ops = [{ key: 'producer_byte_rate', value: 1e9, remove: false }]
  try {
    const connection = await client.anyConnection()
    const { entries } = await connection.requestInVersion('AlterClientQuotas', 1, {
      entries: [{ entity, ops }],
      validateOnly: false,
    })
    return entries.length === 1 && entries[0]!.errorCode === ErrorCode.NONE
  } catch {
    // The connection can lead to the node that has just restarted.
    return false
  }
}

async function commitOffsets(bootstrap: string): Promise<void> {
  await withAdmin(bootstrap, (admin) => admin.setOffsets({ groupId: 'shop', topic: TOPIC, partitions: COMMITTED }))
}

async function areOffsetsKept(bootstrap: string): Promise<boolean> {
  const [found] = await withAdmin(bootstrap, (admin) => admin.fetchOffsets({ groupId: 'shop', topics: [TOPIC] }))
  return COMMITTED.every(({ partition, offset }) =>
    found?.partitions.some((one) => one.partition === partition && one.offset === offset),
  )
}

async function withAdmin<T>(bootstrap: string, ask: (admin: ReturnType<Kafka['admin']>) => Promise<T>): Promise<T> {
  const admin = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING }).admin()
  await admin.connect()
  try {
    return await ask(admin)
  } finally {
    await admin.disconnect()
  }
}
