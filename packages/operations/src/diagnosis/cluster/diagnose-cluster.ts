/** Turns evidence into the health verdicts that the console, `kavka cluster health` and the alerts share. */
import { topicPartitionName } from '@kavka/protocol'
import type { ClusterEvidence } from '@kavka/protocol'
import { counted } from '../wording.ts'
import { backupVerdicts } from './backup-verdicts.ts'
import { degradationVerdicts } from './degradation-verdicts.ts'
import { linkVerdicts } from './link-verdicts.ts'
import { brokersDown, lostController, nodeVerdicts } from './node-verdicts.ts'
import { notices } from './notices.ts'
import { overloadVerdicts } from './overload-verdicts.ts'
import { partitionVerdicts } from './partition-verdicts.ts'
import { isDown } from './replica-causes.ts'
import type { Brokers } from './replica-causes.ts'
import { safeguardVerdicts } from './safeguard-verdicts.ts'
import { tieringVerdicts } from './tiering-verdicts.ts'
import { isUnderMinIsr, missingReplicas } from './topic-survey.ts'
import { upgradeNotices } from './upgrade-state.ts'
import { ascending, VERDICT_KINDS } from './verdict.ts'
import type { Verdict } from './verdict.ts'

export interface NodeState {
  readonly id: number
  readonly state: 'up' | 'down' | 'unknown'
  readonly isBroker: boolean
  readonly isVoter: boolean
  readonly leaders: number
  readonly replicas: number
}

export interface ClusterDiagnosis {
  readonly status: 'healthy' | 'degraded' | 'unavailable'
  readonly summary: string
  /** Most severe first. */
  readonly verdicts: readonly Verdict[]
  /** The observer reaches no controller, so the verdicts cover nothing else, and the other fields may be stale. */
  readonly isStale: boolean
  readonly nodes: NodeState[]
  /** Includes the brokers that do not affect health. */
  readonly brokersDown: readonly number[]
  readonly offline: readonly string[]
  readonly underMinIsr: readonly string[]
  readonly underReplicated: readonly string[]
}

const SEVERITIES: readonly Verdict['severity'][] = ['critical', 'warning', 'info']

export function diagnoseCluster(evidence: ClusterEvidence): ClusterDiagnosis {
  const { irregular } = evidence
  const brokers: Brokers = new Map(evidence.brokers.map((broker) => [broker.id, broker]))
  const lost = lostController(evidence)
  const found =
    lost === null
      ? [
          ...degradationVerdicts(evidence),
          ...nodeVerdicts(evidence, brokers),
          ...partitionVerdicts(evidence, brokers),
          ...overloadVerdicts(evidence),
          ...safeguardVerdicts(evidence),
          ...tieringVerdicts(evidence),
          ...backupVerdicts(evidence),
          ...linkVerdicts(evidence),
          ...notices(evidence),
          ...upgradeNotices(evidence),
        ]
      : [lost]
  const verdicts = found.toSorted(
    (a, b) =>
      SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
      VERDICT_KINDS.indexOf(a.kind) - VERDICT_KINDS.indexOf(b.kind),
  )
  const worst = verdicts.find(({ severity }) => severity !== 'info')
  const running = counted(evidence.brokers.filter(({ isFenced }) => !isFenced).length, 'broker')
  const replicas = irregular.length === 0 ? 'all replicas in sync' : 'no partition under-replicated'
  const namesOf = (partitions: typeof irregular): string[] => partitions.map((one) => topicPartitionName(one))
  return {
    status: worst === undefined ? 'healthy' : worst.severity === 'critical' ? 'unavailable' : 'degraded',
    summary: worst?.cause ?? `The cluster is healthy: ${running} running, and ${replicas}.`,
    verdicts,
    isStale: lost !== null,
    nodes: nodeStates(evidence, brokers, lost !== null),
    brokersDown: brokersDown(evidence, brokers),
    offline: namesOf(irregular.filter(({ leader }) => leader === null)),
    underMinIsr: namesOf(irregular.filter(isUnderMinIsr)),
    underReplicated: namesOf(irregular.filter((one) => missingReplicas(one).length > 0)),
  }
}

function nodeStates({ controller, hosted }: ClusterEvidence, brokers: Brokers, isStale: boolean): NodeState[] {
  const { voters = [], votersDown = [], votersReplaced = [] } = controller.kind === 'active' ? controller : {}
  const shares = new Map(hosted.map((share) => [share.broker, share]))
  return ascending([...brokers.keys(), ...shares.keys(), ...voters]).map((id) => {
    const isBroker = brokers.has(id) || shares.has(id)
    const responds = brokers.get(id)?.responds ?? null
    const isAbsent = isBroker ? isDown(brokers, id) : votersDown.includes(id) && !votersReplaced.includes(id)
    const unconfirmed = isStale ? 'unknown' : isAbsent ? 'down' : responds === false ? 'unknown' : 'up'
    const { leaders = 0, replicas = 0 } = shares.get(id) ?? {}
    return {
      id,
      state: responds === true ? 'up' : unconfirmed,
      isBroker,
      isVoter: voters.includes(id),
      leaders,
      replicas,
    }
  })
}
