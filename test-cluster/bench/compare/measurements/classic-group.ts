import { Latencies } from '../../latencies.ts'
import { comparedTopic } from '../compared-topic.ts'
import { ClassicGroup } from '../load/classic-group.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'

const MEMBERS = 50
const REBALANCES = 40
const COMMITS_PER_MEMBER = 400
/** The fraction of the workload that runs first as a warm-up. */
const WARMUP_SHARE = 0.25

/** Measures groups that use the classic protocol, which predates KIP-848. */
export const classicGroup: Measurement = {
  name: 'classic-group',
  group: `Classic consumer group with ${MEMBERS} members`,
  phase: 'warm',
  profile: 'full',
  sides: bothSides,
  rows: {
    rebalance: { title: 'Rebalance of all members, p50', unit: 'ms', better: 'lower', target: 1 },
    p50: { title: 'Concurrent offset commits, p50', unit: 'ms', better: 'lower', target: 1 },
    p99: { title: 'Concurrent offset commits, p99', unit: 'ms', better: 'lower', target: 1 },
    cpu: { title: '1,000 commits and heartbeats', unit: 'ms of CPU', better: 'lower', target: 1 },
  },
  measure: (bench) => measureClassicGroup(bench, MEMBERS, REBALANCES, COMMITS_PER_MEMBER),
}

export async function measureClassicGroup(
  bench: Bench,
  members: number,
  rebalanceCount: number,
  commitsPerMember: number,
): Promise<Figures> {
  const topic = await comparedTopic(bench, 'classic-group', { partitions: members })
  const group = await ClassicGroup.join(bench.client, topic, members, topic)
  try {
    const rebalances = new Latencies()
    for (let round = -rebalanceCount * WARMUP_SHARE; round < rebalanceCount; round++) {
      const startedMs = performance.now()
      await group.rebalance(`round ${round}`)
      if (round >= 0) rebalances.add(performance.now() - startedMs)
    }
    await group.commit(commitsPerMember * WARMUP_SHARE)
    const { result, usage } = await withServerUsage(bench.cluster, () => group.commit(commitsPerMember))
    return {
      rebalance: rebalances.at(0.5),
      p50: result.at(0.5),
      p99: result.at(0.99),
      cpu: (usage.cpuSeconds * 1000) / ((members * commitsPerMember) / 1000),
    }
  } finally {
    group.close()
  }
}
