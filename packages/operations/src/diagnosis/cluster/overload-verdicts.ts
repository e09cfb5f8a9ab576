/** Verdicts on the brokers whose work has reached their capacity. */
import { formatBytes, visibleLine } from '@kavka/kernel'
import { describeStrain, topicPartitionName } from '@kavka/protocol'
import type { ClusterEvidence, DegradationCause, OverloadReport } from '@kavka/protocol'
import { verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

/** With these causes, the controller has evidence against the host, which the broker itself lacks. */
const HOST_FAULTS: readonly DegradationCause[] = ['disk-hung', 'disk-slow', 'event-loop']

const FIXES: Readonly<Record<OverloadReport['resource'], string>> = {
  cpu: 'Set quotas for the busiest clients, spread the load over more partitions or brokers, or give the broker more CPU.',
  disk: 'Set quotas for the busiest clients, throttle reassignments, or add disks or brokers. If the disk should be faster than this, check its limits.',
}

export function overloadVerdicts({ brokers }: ClusterEvidence): Verdict[] {
  return brokers.flatMap(({ id, self, degradation }) => {
    const overload = self?.overload
    if (overload === undefined || HOST_FAULTS.some((cause) => cause === degradation?.cause)) return []
    return verdict({
      kind: 'brokers-overloaded',
      reason: 'load',
      severity: overload.isSlow ? 'warning' : 'info',
      cause: `Broker ${id} is overloaded: ${describeStrain(overload)}.`,
      fix: FIXES[overload.resource],
      evidence: busiestOf(overload),
      nodes: [id],
      topics: overload.partitions.map(({ topic }) => topic),
    })
  })
}

function busiestOf(overload: OverloadReport): string[] {
  const partitions = overload.partitions.map((one) => `${topicPartitionName(one)} (${rate(one.bytesPerSecond)})`)
  const clients = overload.clients.map(
    ({ clientId, user, host, requestsPerSecond, bytesPerSecond }) =>
      `"${visibleLine(clientId)}" of user ${visibleLine(user)} at ${host} (${Math.ceil(requestsPerSecond)} requests/s, ${rate(bytesPerSecond)})`,
  )
  return Object.entries({ partitions, clients })
    .filter(([, names]) => names.length > 0)
    .map(([kind, names]) => `Busiest ${kind}: ${names.join(', ')}.`)
}

function rate(bytesPerSecond: number): string {
  return `${formatBytes(bytesPerSecond)}/s`
}
