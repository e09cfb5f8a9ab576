import { seededRandom } from '@kavka/kernel'
import type { S3Server } from '../../support/bucket/s3-server.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { allInSync } from '../../support/load/in-sync.ts'
import type { Verdict } from '../../support/load/verdict.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

export interface KillReport {
  readonly verdict: Verdict
  /** For each kill, the longest gap between acknowledged writes on any partition. */
  readonly gapsMs: readonly number[]
}

const PARTITIONS = 6
const EARLIEST_LOCAL = -4
const TIERED_TOPIC = { 'remote.storage.enable': 'true', 'local.retention.bytes': '0', 'segment.ms': '300' }
const TIERING_NODE = { 'remote.log.manager.task.interval.ms': '100', 'log.retention.check.interval.ms': '200' }

/** Kills (`kill -9`) and restarts a random node, possibly the active controller, `kills` times under load. */
export async function killBrokers(options: {
  readonly kills: number
  readonly seed: number
  /** Makes the topic tiered. The store needs a proxy, because every second kill happens during an outage. */
  readonly store?: S3Server | undefined
  readonly log?: (line: string) => void
}): Promise<KillReport> {
  const { kills, seed, store, log = () => {} } = options
  const random = seededRandom(seed)
  const cluster = await ProcessCluster.start({
    properties: store ? { ...store.properties('kills'), ...TIERING_NODE } : {},
  })
  try {
    const configs = store ? TIERED_TOPIC : {}
    const load = await WriteLoad.start({
      bootstrap: cluster.bootstrap,
      topic: 'payments',
      partitions: PARTITIONS,
      configs,
    })
    const gapsMs: number[] = []
    for (let kill = 1; kill <= kills; kill++) {
      await allInSync(load, 'payments')
      if (store) await localRecordsLeave(load)
      if (kill % 2 === 0) store?.proxy.setOutage('reset')
      const victim = cluster.nodes[random.below(cluster.nodes.length)]!
      const killedMs = performance.now()
      await victim.signal('SIGKILL')
      await eventually(
        () => {
          load.assertAlive()
          return load.allWroteSince(killedMs)
        },
        { what: `writes continue after the kill of node ${victim.nodeId}`, withinMs: 60_000, fatal: () => false },
      )
      gapsMs.push(load.longestGapMs(killedMs, performance.now()))
      victim.launch()
      await victim.serving()
      store?.proxy.setOutage(null)
      log(
        `kill ${kill}/${kills}: node ${victim.nodeId}, longest gap ${gapsMs.at(-1)!.toFixed(0)} ms, ${load.acknowledgedCount()} batches acknowledged`,
      )
    }
    await allInSync(load, 'payments')
    await load.stop()
    if (store) await localRecordsLeave(load)
    const verdict = await load.verify()
    load.close()
    return { verdict, gapsMs }
  } catch (error) {
    throw new Error(
      `${String(error)}\n${cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`).join('\n')}`,
      { cause: error },
    )
  } finally {
    await cluster.dispose()
  }
}

/** Waits until the records that exist now are only in the bucket. */
async function localRecordsLeave({ client }: WriteLoad): Promise<void> {
  const offsets = (timestamp: number): Promise<number[]> =>
    Promise.all(
      Array.from({ length: PARTITIONS }, (_, partition) => client.listOffset('payments', partition, timestamp)),
    )
  const ends = await offsets(-1)
  await eventually(async () => (await offsets(EARLIEST_LOCAL)).every((start, partition) => start >= ends[partition]!), {
    what: 'the leaders upload their records and delete them locally',
    withinMs: 60_000,
  })
}

/** `p50 …, p90 …, max …` */
export function distribution(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b)
  const at = (share: number): string =>
    (sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0).toFixed(0)
  return `min ${at(0)}, p50 ${at(0.5)}, p90 ${at(0.9)}, p99 ${at(0.99)}, max ${at(1)} ms`
}
