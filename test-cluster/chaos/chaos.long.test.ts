import { detailsText, shortGroupTimeouts, timelineSvg } from '@kavka/chaos'
import { ManagedCluster } from './cluster/managed-cluster.ts'
import { probeMachine } from './machine/machine.ts'
import { runManaged } from './managed-run.ts'
import { nemesesNamed, unsupportedReason } from './nemeses/all-nemeses.ts'

// `npm run chaos` runs the long version. Without network namespaces or loop devices, this test only kills, pauses and
// restarts nodes.
test('a short mix of faults violates no guarantee', async () => {
  const seed = Number(process.env['SEED'] ?? Date.now() % 2 ** 31)
  const machine = probeMachine()
  const nemeses = nemesesNamed('kill,pause,kill-all,isolate-leader,power-loss-all,full-disk').filter(
    (one) => unsupportedReason(one, machine, { isManaged: true, processes: 1 }, true) === null,
  )
  const cluster = await ManagedCluster.start(
    { nodes: 3, properties: shortGroupTimeouts, wants: { network: true, disks: true, clocks: false } },
    machine,
  )
  try {
    const result = await runManaged(
      {
        durationMs: 20_000,
        faultsMin: 2,
        nemeses,
        seed,
        topic: 'chaos',
        partitions: 3,
        replicationFactor: 3,
        everyMs: 60,
        holdMs: [500, 1500],
        quietMs: [200, 600],
        overlap: 0.25,
        gapMsMax: 30_000,
        log: () => {},
      },
      cluster,
    )
    const broken = result.results.filter(({ count }) => count > 0)
    expect({ seed, broken }).toEqual({ seed, broken: [] })
    expect(result.faults.length).toBeGreaterThan(1)
    expect(detailsText(result, [])).toContain('VERDICT: no violations')
    expect(timelineSvg(result)).toMatch(/^<svg [^]*<\/svg>\n$/)
  } finally {
    await cluster.dispose()
  }
}, 180_000)
