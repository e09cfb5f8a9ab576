/** The measurements of `bench compare`, each with a small and a large input. */
import assert from 'node:assert/strict'
import { ClassicGroup } from '../../compare/load/classic-group.ts'
import { measureClassicGroup } from '../../compare/measurements/classic-group.ts'
import { compacted } from '../../compare/measurements/compacted.ts'
import { measureConnections } from '../../compare/measurements/connections.ts'
import { recovery } from '../../compare/measurements/recovery.ts'
import { measureTransactions } from '../../compare/measurements/transactions.ts'
import { counted, scaled } from '../feature.ts'
import type { ClusterFeature, FeatureBench, Timing } from '../feature.ts'
import { until } from '../filled-log.ts'

/** Each input is a round of its own, which gives its topic another name. */
async function eachInput(
  bench: FeatureBench,
  inputs: readonly number[],
  measure: (bench: FeatureBench, input: number) => Promise<Timing[]>,
): Promise<Timing[]> {
  const timings = []
  for (const [round, input] of inputs.entries()) timings.push(...(await measure({ ...bench, round }, input)))
  return timings
}

export const transactions: ClusterFeature = {
  name: 'transactions',
  title: "Sequential transactions of Java's producer",
  measure: (all) =>
    eachInput(all, [100, 1], async (bench, records) => {
      const count = scaled(bench, 300)
      const { p50, cpu } = await measureTransactions(bench, count, records)
      let stored = 0
      for (const partition of [0, 1, 2]) stored += await bench.client.listOffset(bench.topics.at(-1)!, partition, -1)
      assert(stored > count * records, `${count} transactions stored only ${stored} records and markers`)
      return [{ job: `Transaction of ${counted(records, 'record')}`, timeUs: p50! * 1e3, cpuUs: cpu! * 1e3 }]
    }),
}

export const groups: ClusterFeature = {
  name: 'groups',
  title: 'Rebalances and offset commits of a classic group',
  measure: (all) =>
    eachInput(all, [50, 2], async (bench, members) => {
      await until('the coordinators are loaded', async () => {
        const probe = await ClassicGroup.join(bench.client, `probe-${members}`, 1, 'probe')
        probe.close()
        return true
      })
      const commits = scaled(bench, members > 2 ? 150 : 600)
      const { rebalance, p50, cpu } = await measureClassicGroup(bench, members, scaled(bench, 20), commits)
      return [
        { job: `Rebalance of a classic group, ${members} members`, timeUs: rebalance! * 1e3 },
        { job: `Offset commit and heartbeat, ${members} members`, timeUs: p50! * 1e3, cpuUs: cpu! },
      ]
    }),
}

export const openConnections: ClusterFeature = {
  name: 'open-connections',
  title: '2,000 small Produce requests per second over few or many connections',
  measure: (all) =>
    eachInput(all, [12, 2000], async (bench, count) => {
      const sizes = { ...bench.sizes, seconds: bench.scale, idleSeconds: 0.1 }
      const { p50, cpu } = await measureConnections({ ...bench, sizes }, 'connections', count, bench.scale)
      return [{ job: `Produce request with acks=1, ${counted(count, 'connection')}`, timeUs: p50! * 1e3, cpuUs: cpu! }]
    }),
}

export const compaction: ClusterFeature = {
  name: 'compaction',
  title: 'Produce to a compacted topic until it is cleaned',
  cluster: { phase: 'own', nodes: 1, properties: compacted.properties! },
  measure: (all) =>
    eachInput(all, [300, 50], async (bench, volume) => {
      // The measurement considers a log of two segments as cleaned.
      const megabytes = Math.max(40, volume * bench.scale)
      const { seconds, cpu } = await compacted.measure({ ...bench, sizes: { ...bench.sizes, megabytes } })
      const job = `Produce and compact ${volume} MB, per MB`
      return [{ job, timeUs: (seconds! * 1e6) / megabytes, cpuUs: cpu! * 1e3 }]
    }),
}

export const crashRecovery: ClusterFeature = {
  name: 'recovery',
  title: 'The start after kill -9',
  cluster: { phase: 'own', nodes: 1 },
  measure: (all) =>
    eachInput(all, [20, 500], async (bench, volume) => {
      const sizes = { ...bench.sizes, recoveryMegabytes: volume * bench.scale }
      const { seconds, cpu } = await recovery.measure({ ...bench, sizes })
      return [
        { job: `Start after kill -9 with ${volume} MB of new records`, timeUs: seconds! * 1e6, cpuUs: cpu! * 1e6 },
      ]
    }),
}
