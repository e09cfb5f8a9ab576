/** Verdicts on the work that a safeguard has stopped in order to protect data. */
import type { ClusterEvidence, ExpiryPause } from '@kavka/protocol'
import { counted, listed } from '../wording.ts'
import { ascending, verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

const SYNCHRONIZE = 'Synchronize the clocks of the hosts (NTP). The allowed difference is kavka.clock.skew.max.ms.'

export function safeguardVerdicts(evidence: ClusterEvidence): Verdict[] {
  return [
    ...duplicateIds(evidence),
    ...pausedExpiry(evidence),
    ...pausedReplicas(evidence),
    ...heldTombstones(evidence),
    ...strayLogs(evidence),
  ]
}

/** This blocks a rolling restart, during which the second process would take over the ID. */
function duplicateIds({ brokers }: ClusterEvidence): Verdict[] {
  return ascending(brokers.flatMap(({ self }) => self?.duplicateIds ?? [])).map((id) =>
    verdict({
      kind: 'duplicate-node-id',
      reason: 'configuration',
      severity: 'warning',
      cause: `Two running processes have node.id=${id}, and the controller rejects one of them (DUPLICATE_BROKER_REGISTRATION).`,
      fix: `Stop the process that the advertised address of broker ${id} does not lead to, such as one on a cloned host.`,
      nodes: [id],
    }),
  )
}

/** A broker speaks for itself. A dedicated controller has no report, so the brokers judge its clock. */
function pausedExpiry({ brokers }: ClusterEvidence): Verdict[] {
  const pauses = new Map<number, ExpiryPause>()
  for (const { id, self } of brokers) {
    for (const pause of self?.expiryPauses ?? [])
      if (pause.nodeId === id || brokers.every((other) => other.id !== pause.nodeId)) pauses.set(pause.nodeId, pause)
  }
  return Array.from(pauses, ([id, pause]) => {
    const [why, fix] = explain(pause)
    return verdict({
      kind: 'expiry-paused',
      reason: 'clock',
      // This pause ends by itself, and also follows each suspend of a laptop.
      severity: pause.reason === 'jumped' ? 'info' : 'warning',
      cause: `Time-based retention is paused on node ${id}: ${why}.`,
      fix,
      evidence: ['The node expires no records, committed offsets or deleted topics, so disks can fill up.'],
      nodes: [id],
    })
  })
}

function explain({ reason, offsetMs }: ExpiryPause): readonly [why: string, fix: string] {
  const seconds = Math.round(Math.abs(offsetMs) / 1000)
  const differs = `its clock is ${seconds} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`
  switch (reason) {
    case 'wrong':
      return [`${differs} the majority`, SYNCHRONIZE]
    case 'disputed':
      return [`${differs} another node's, and neither clock has a majority`, SYNCHRONIZE]
    case 'jumped':
      return [
        `its clock jumped forward by ${seconds} s`,
        'Check the clock. Retention resumes 10 minutes after the jump.',
      ]
    case 'unknown':
      return ['it cannot compare its clock with a majority', 'Check the connections from this node to the controllers.']
  }
}

function pausedReplicas({ brokers }: ClusterEvidence): Verdict[] {
  return brokers.flatMap(({ id, self }) => {
    const count = self?.pausedReplicas ?? 0
    if (count === 0) return []
    return verdict({
      kind: 'reassignment-paused',
      reason: 'disk-full',
      severity: 'info',
      cause: `Broker ${id} has paused the replication of ${counted(count, 'new replica')}, because a log directory is nearly full.`,
      fix: 'Free some space, move replicas to another disk, or cancel the reassignment.',
      count,
      nodes: [id],
    })
  })
}

function heldTombstones({ brokers }: ClusterEvidence): Verdict[] {
  const blockers = brokers.flatMap(({ self }) => self?.tombstoneBlockers ?? [])
  return ascending(blockers.map(({ broker }) => broker)).map((id) => {
    const count = blockers.reduce((sum, { broker, partitions }) => sum + (broker === id ? partitions : 0), 0)
    return verdict({
      kind: 'tombstone-removal-blocked',
      reason: 'unknown',
      severity: 'info',
      cause: `Expired tombstones and transaction markers are kept in ${counted(count, 'partition')} until broker ${id} has compacted past them.`,
      fix: 'If this lasts, start that broker, check its log cleaner, or reassign its replicas.',
      count,
      nodes: [id],
    })
  })
}

/** This is a notice, because it lasts until the operator acts, and must not block a rolling restart. */
function strayLogs({ brokers }: ClusterEvidence): Verdict[] {
  return brokers.flatMap(({ id, self }) => {
    if (self?.strays === undefined) return []
    const { count, paths } = self.strays
    return verdict({
      kind: 'stray-logs',
      reason: 'unknown',
      severity: 'info',
      cause: `Broker ${id} keeps ${counted(count, 'stray, set-aside or corrupt log')}, which may hold the only copy of records: ${listed(paths)}.`,
      fix: 'Recover the records that you need (docs/diagnose/recovery.md), and then remove these paths. The broker can keep running.',
      evidence: [...paths],
      count,
      nodes: [id],
    })
  })
}
