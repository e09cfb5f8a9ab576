/** Finds out why a replica is outside the ISR, and words that cause. */
import { formatDuration } from '@kavka/kernel'
import type { BrokerEvidence, PartitionEvidence } from '@kavka/protocol'
import { numbered, subject } from '../wording.ts'
import type { VerdictReason } from './verdict.ts'

export type Brokers = ReadonlyMap<number, BrokerEvidence>

export interface Explanation {
  /** Continues a sentence that states the symptom. */
  readonly because: string
  readonly fix: string
  readonly evidence: string[]
}

/** A follower that is still outside the ISR after this time has another problem than its restart. */
const RESTART_MS = 5 * 60_000

export function isDown(brokers: Brokers, id: number): boolean {
  return brokers.get(id)?.isFenced !== false
}

export function reasonOfReplica(brokers: Brokers, partition: PartitionEvidence, id: number): VerdictReason {
  const broker = brokers.get(id)
  if (broker === undefined || broker.isFenced) return 'broker-down'
  const { isStopping, responds, self } = broker
  if (isStopping) return 'broker-stopping'
  if (partition.withoutDirectory.includes(id)) return 'log-directory'
  // A broker also reports a replica as lost if a failed directory keeps it from creating the log.
  if (partition.lost.includes(id)) return self?.offlineDirectories.length ? 'log-directory' : 'corruption'
  if (broker.degradation?.isDemoted === true) return 'broker-degraded'
  if (responds === false) return 'broker-unreachable'
  if (self?.fullDirectories.length) return 'disk-full'
  if (self?.replicationProblems.length) return 'replication-blocked'
  if (partition.adding.includes(id) || partition.rebuilt.includes(id)) return 'reassignment'
  return self?.hasCaughtUp === false && self.uptimeMs < RESTART_MS ? 'broker-restarted' : 'unknown'
}

export function startFix(noun: string, ids: readonly number[]): string {
  const running = ids.length === 1 ? 'it is running, check its' : 'one is running, check its'
  return `Start ${numbered(noun, ids)}. If ${running} log and its connection to the controllers.`
}

const FOLLOWER_FIX =
  "check the broker's log, disk and network, and any replication throttle. The leader logs why it shrank the ISR."

export function explain(reason: VerdictReason, ids: readonly number[], brokers: Brokers): Explanation {
  const named = numbered('broker', ids)
  const reports = ids.flatMap((id) => {
    const self = brokers.get(id)?.self ?? null
    return self === null ? [] : [{ id, ...self }]
  })
  const explanations: Partial<Record<VerdictReason, readonly [because: string, fix: string, evidence?: string[]]>> = {
    'broker-down': [` because ${subject('broker', ids)} down or unreachable`, startFix('broker', ids)],
    'broker-stopping': [` because ${subject('broker', ids)} shutting down`, `Start ${named} again afterwards.`],
    'broker-degraded': [
      ` because ${subject('broker', ids)} degraded`,
      `Fix the cause on ${named}, and wait for the replicas to rejoin.`,
    ],
    'broker-unreachable': [
      `, and ${subject('broker', ids, 'does', 'do')} not respond`,
      `Check the process and the network of ${named}.`,
    ],
    'log-directory': [
      ` because a log directory of ${named} is offline or missing`,
      'Repair or mount the disk and restart the broker. If the disk is lost, `kavka cluster rebalance` rebuilds the replicas of partitions that have a leader.',
      reports.flatMap(({ id, offlineDirectories }) =>
        offlineDirectories.map((path) => `Broker ${id} reports ${path} as offline.`),
      ),
    ],
    'disk-full': [
      ` because a log directory of ${named} is full`,
      "Check the disk's bytes and inodes with `df` and `df -i`. Remove other programs' files from the disk, delete a topic or its records, lower its retention, or enlarge the disk.",
      reports.flatMap(({ id, fullDirectories }) =>
        fullDirectories.map((path) => `Broker ${id} reports ${path} as full.`),
      ),
    ],
    corruption: [
      ` because ${subject('broker', ids, 'has', 'have')} reported a replica as corrupt or lost`,
      "Wait for the replica to be re-replicated from its leader, and check the broker's log and disk.",
    ],
    'replication-blocked': [
      `, and ${subject('broker', ids, 'reports', 'report')} failing replication connections`,
      'Fix the connection between the brokers on the inter-broker listener.',
      reports.flatMap(({ id, replicationProblems }) => replicationProblems.map((text) => `Broker ${id}: ${text}`)),
    ],
    reassignment: [
      ` until a reassignment has copied the new replicas to ${named}`,
      'Wait for the reassignment, or raise its throttle.',
    ],
    'broker-restarted': [
      `: ${subject('broker', ids, 'has', 'have')} started recently and ${ids.length === 1 ? 'is' : 'are'} not in sync`,
      `Wait for the replicas to catch up. If they do not, ${FOLLOWER_FIX}`,
      reports.map(({ id, uptimeMs }) => `Broker ${id} started ${formatDuration(uptimeMs)} ago.`),
    ],
  }
  const [because, fix, evidence = []] = explanations[reason] ?? [
    `: ${subject('broker', ids)} not fenced, but not in sync. The cause is not known`,
    `If the replicas do not catch up, ${FOLLOWER_FIX}`,
  ]
  return { because, fix, evidence }
}
