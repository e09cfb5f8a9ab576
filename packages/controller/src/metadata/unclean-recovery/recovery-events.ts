/** The log lines of unclean recovery. */
import type { LogEvent } from '@kavka/kernel'
import type { LocatedPartition } from '../partition-index.ts'
import type { RecoveryFacts } from './choose-leader.ts'
import { describeLog } from './replica-log.ts'

export function describeReplicas({ logs, pending, absent }: RecoveryFacts): string {
  return [
    ...logs.map(describeLog),
    ...pending.map((id) => `replica ${id}: has not reported`),
    ...absent.map((id) => `replica ${id}: offline`),
  ].join('; ')
}

export function waitEvent(
  { topic, registration }: LocatedPartition,
  facts: RecoveryFacts,
  until: 'timeout' | 'consent',
): LogEvent {
  const partition = `${topic.name}-${registration.partition}`
  const waitingFor = [...facts.pending, ...facts.absent]
  const cause =
    waitingFor.length === 0
      ? 'the log directory of its only replica is missing. Restore the directory'
      : `it waits for replicas ${waitingFor.join(', ')}, which may have records that the others lack. Start their brokers`
  const limit = until === 'timeout' ? ` The wait ends after kavka.unclean.recovery.timeout.ms=${facts.timeoutMs}.` : ''
  const command = `kafka-leader-election --election-type UNCLEAN --topic ${topic.name} --partition ${registration.partition}`
  return {
    level: 'warn',
    event: 'unclean-recovery-waiting',
    message: `Partition ${partition} has no leader: ${cause}, or accept data loss with ${command}.${limit} Logs: ${describeReplicas(facts)}`,
    fields: { partition, waitingFor, until },
  }
}
