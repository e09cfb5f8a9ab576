/** Findings that leave the cluster healthy: planned work, and what the loss of a single node would break. */
import type { ClusterEvidence } from '@kavka/protocol'
import { counted, listed, subject } from '../wording.ts'
import { ascending, verdict } from './verdict.ts'
import type { Verdict } from './verdict.ts'

const OPERATIONS: Readonly<Record<NonNullable<ClusterEvidence['operation']>, string>> = {
  rebalance: 'rebalance',
  decommission: 'decommission',
  drain: 'disk drain',
  rebuild: 'rebuild',
  'replication-factor': 'change of the replication factor',
}
const STATUS_COMMAND = 'kavka cluster rebalance --status'

type Notice = false | (Pick<Verdict, 'kind' | 'reason' | 'cause' | 'fix'> & Partial<Verdict>)

export function notices(evidence: ClusterEvidence): Verdict[] {
  return [...plannedWork(evidence), ...faultTolerance(evidence)]
    .filter((notice) => notice !== false)
    .map((notice) => verdict({ ...notice, severity: 'info' }))
}

function plannedWork({ brokers, irregular, operation, unpreferredLeaders }: ClusterEvidence): Notice[] {
  const moving = irregular.filter(({ adding }) => adding.length > 0)
  const title = operation === null ? 'reassignment' : OPERATIONS[operation]
  const stall = brokers.find(({ self }) => self?.placementStall)?.self?.placementStall ?? null
  const inMaintenance = brokers.filter(({ mode }) => mode === 'maintenance').map(({ id }) => id)
  return [
    stall !== null && {
      kind: 'placement-stalled',
      reason: 'reassignment',
      cause: `The ${title} is stalled.`,
      fix: stall,
      command: STATUS_COMMAND,
      count: 1,
    },
    moving.length > 0 && {
      kind: 'reassignment',
      reason: 'reassignment',
      cause: `A ${title} is adding replicas to ${counted(moving.length, 'partition')}.`,
      fix: 'Wait for the reassignment. Each new replica joins the ISR when it has been copied.',
      command: operation === null ? null : STATUS_COMMAND,
      count: moving.length,
      nodes: ascending(moving.flatMap(({ adding }) => adding)),
      topics: moving.map(({ topic }) => topic),
    },
    inMaintenance.length > 0 && {
      kind: 'maintenance',
      reason: 'maintenance',
      cause: `${subject('Broker', inMaintenance)} in maintenance.`,
      fix: `End it with \`kavka broker maintenance ${inMaintenance.length === 1 ? inMaintenance[0] : 'ID'} off\`.`,
      nodes: inMaintenance,
    },
    unpreferredLeaders > 0 && {
      kind: 'unpreferred-leaders',
      reason: 'unknown',
      cause: `The preferred replica is not the leader of ${counted(unpreferredLeaders, 'partition')}.`,
      fix: 'Elect the preferred leaders to balance the load.',
      count: unpreferredLeaders,
    },
  ]
}

function faultTolerance(evidence: ClusterEvidence): Notice[] {
  const { brokers, controller, singleReplicaTopics, strictTopics, growingTopics = [] } = evidence
  const voters = controller.kind === 'active' ? controller.voters : []
  // Only another host can take another replica, so each host counts as one broker.
  const hosts = new Set(brokers.map(({ host }) => host))
  if (new Set([...hosts, ...voters]).size < 2) return []
  return [
    // This does not depend on the number of brokers, because a new node is a voter before its broker registers.
    growingTopics.length > 0 && {
      kind: 'replicas-pending',
      reason: 'reassignment',
      cause: `${growingTopics.length} topic(s) are still gaining replicas, and may acknowledge a write that only one broker has: ${listed(growingTopics)}.`,
      fix: 'Kavka adds the replicas as soon as enough brokers run. Repeat this check until this note is gone.',
      count: growingTopics.length,
      topics: [...growingTopics],
    },
    (voters.length === 1 || voters.length === 2) && {
      kind: 'few-voters',
      reason: 'configuration',
      cause: `The controller quorum has ${voters.length} voter(s), so the loss of one stops failovers and metadata changes.`,
      fix: 'Use three; see `kavka quorum add`.',
      nodes: [...voters],
    },
    singleReplicaTopics.length > 0 && {
      kind: 'single-replica',
      reason: 'configuration',
      cause: `${singleReplicaTopics.length} topic(s) have only one replica and go offline with its broker: ${listed(singleReplicaTopics)}.`,
      fix: hosts.size < 2 ? 'Add brokers.' : `Run \`kavka topic alter --all --replicas ${Math.min(3, hosts.size)}\`.`,
      count: singleReplicaTopics.length,
      topics: [...singleReplicaTopics],
    },
    strictTopics.length > 0 && {
      kind: 'strict-min-isr',
      reason: 'configuration',
      cause: `${strictTopics.length} topic(s) need all their replicas for min.insync.replicas, so the loss of a broker stops writes with acks=all: ${listed(strictTopics)}.`,
      fix: 'Raise the replication factor with `kavka topic alter`.',
      count: strictTopics.length,
      topics: [...strictTopics],
    },
  ]
}
