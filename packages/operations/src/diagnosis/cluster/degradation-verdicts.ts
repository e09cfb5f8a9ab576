/** Verdicts on the brokers that the controller has marked as degraded. */
import { describeSymptom } from '@kavka/protocol'
import type { ClusterEvidence, DegradationCause } from '@kavka/protocol'
import { verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

const FIXES: Readonly<Record<DegradationCause, string>> = {
  'disk-hung': "Check the broker's disk and the kernel log of its host.",
  'disk-slow': "Check the broker's disk, its IOPS and throughput limits, and other users of that disk.",
  'event-loop': "Check the broker's CPU limit, and the load and swapping of its host.",
  clock: "Correct the clock of the broker's host, and check its time synchronization (NTP).",
  connections: 'Find the application that holds the connections, or raise ulimit -n or max.connections.',
  replication:
    "Check the broker's process, and packet loss, the firewall and the MTU between the inter-broker listeners.",
}

const DEMOTION_RULE =
  'A demotion needs stalled or late replicas, a majority of healthier brokers that can take the load, and kavka.broker.demotion.enable=true.'

export function degradationVerdicts({ brokers }: ClusterEvidence): Verdict[] {
  return brokers.flatMap(({ id, degradation }) => {
    if (degradation === undefined) return []
    const action = degradation.isDemoted
      ? `Broker ${id} is demoted: it hands over its leaderships and leaves each ISR that can spare it. It returns by itself after a stable period.`
      : `Broker ${id} is not demoted. ${degradation.cause === 'clock' ? 'A wrong clock delays no request.' : DEMOTION_RULE}`
    return verdict({
      kind: 'brokers-degraded',
      reason: 'broker-degraded',
      severity: 'warning',
      cause: `Broker ${id} is degraded: ${describeSymptom(degradation)}.`,
      fix: FIXES[degradation.cause],
      evidence: [action],
      nodes: [id],
    })
  })
}
