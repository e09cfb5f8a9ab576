/** Situations whose true cause is known, with every verdict that each of them may produce. */
import type {
  BackupReport,
  BrokerEvidence,
  BrokerSelfReport,
  ClusterEvidence,
  ControllerEvidence,
  TieringReport,
  TieringTrouble,
} from '@kavka/protocol'
import { diagnoseCluster } from './diagnose-cluster.ts'
import { surveyTopics } from './topic-survey.ts'

const SELF: BrokerSelfReport = {
  fullDirectories: [],
  isExhausted: false,
  controllerId: 1,
  uptimeMs: 60_000,
  hasCaughtUp: true,
  offlineDirectories: [],
  corruptLogs: [],
  replicationProblems: [],
  placementStall: null,
}
const NONE: number[] = []
const PARTITION = {
  partition: 0,
  leader: 1 as number | null,
  replicas: [1, 2, 3],
  isr: [1, 2, 3],
  addingReplicas: NONE,
  elr: NONE,
  withoutDirectory: NONE,
  lost: NONE,
  rebuilt: NONE,
}
const QUORUM = { kind: 'active', id: 1, voters: [1, 2, 3], votersDown: NONE, votersReplaced: NONE } as const
const FENCED = { isFenced: true, responds: null, self: null }
const SILENT = { responds: false, self: null }
const NO_CONTROLLER = { controller: { kind: 'none' } } as const

interface Situation {
  readonly brokers?: Readonly<Record<number, Partial<BrokerEvidence>>>
  readonly partition?: Partial<typeof PARTITION>
  readonly controller?: ControllerEvidence
  readonly operation?: ClusterEvidence['operation']
  readonly minIsr?: number
  readonly isGrowing?: boolean
}

const reporting = (self: Partial<BrokerSelfReport>) => ({ self: { ...SELF, ...self } })
const GIB = 2 ** 30
const DISK = { path: '/data', device: '1', usableBytes: 36 * GIB, growthBytesPerSecond: GIB / 1_000, isLagging: true }
const TROUBLE = { isLeader: true, message: 'Failed', partitions: 2, topics: ['orders'], lagBytes: GIB, durationMs: 1 }
const tiering = (
  trouble: (Partial<TieringTrouble> & Pick<TieringTrouble, 'cause'>) | null,
  more: Partial<TieringReport> = {},
) => {
  const troubles = trouble === null ? [] : [{ ...TROUBLE, ...trouble }]
  return reporting({ tiering: { bucket: 's3://a', quotaBytesPerSecond: null, disks: [DISK], troubles, ...more } })
}
const BACKUP: BackupReport = {
  missingObjects: 0,
  partial: null,
  isRestoreRequired: false,
  isEnabled: true,
  intervalMs: 300_000,
  retentionMs: 86_400_000,
  points: 1,
  newest: { ageMs: 600_000, sizeBytes: GIB },
  unprotectedMs: 600_000,
  problems: [],
  loadingTopics: 0,
  isCreatingTopics: false,
}
/** `task` fails on broker 1. */
const backup = (changes: Partial<BackupReport>, task?: string) => {
  const report = { ...BACKUP, ...changes }
  const problems = task === undefined ? [] : [{ task, message: 'Access denied', durationMs: 60_000 }]
  return {
    brokers: {
      1: reporting({ backup: { ...report, problems } }),
      2: reporting({ backup: report }),
      3: reporting({ backup: report }),
    },
  }
}
const votersDown = (...ids: number[]) => ({ controller: { ...QUORUM, votersDown: ids } })

function diagnose({
  brokers = {},
  partition,
  controller = QUORUM,
  operation = null,
  minIsr = 2,
  isGrowing,
}: Situation) {
  const ids = new Set([1, 2, 3, ...Object.keys(brokers).map(Number)])
  const usual = { isFenced: false, isStopping: false, mode: null, responds: true, self: SELF }
  return diagnoseCluster({
    ...surveyTopics([{ name: 'orders', partitions: [{ ...PARTITION, ...partition }] }], {
      minIsrOf: () => minIsr,
      isGrowing: () => isGrowing === true,
      minIsrCapOf: ({ replicas, addingReplicas }) =>
        operation === null ? Infinity : replicas.length - addingReplicas.length,
      shouldLead: (id) => brokers[id]?.mode === undefined,
      detailsOf: ({ elr, withoutDirectory, lost, rebuilt }) => ({ elr, withoutDirectory, lost, rebuilt }),
    }),
    observer: 1,
    controller,
    brokers: Array.from(ids, (id) => ({ id, host: id, ...usual, ...brokers[id] })),
    operation,
  })
}

test.each<[string, Situation, status: string, verdicts: string[], text: string]>([
  ['nothing wrong', {}, 'healthy', [], '3 brokers running, and all replicas in sync'],
  ['a stopped broker after a scale-down', { brokers: { 4: FENCED } }, 'healthy', [], 'is healthy'],
  ['a broker that is slow to respond once', { brokers: { 2: { responds: null, self: null } } }, 'healthy', [], ''],
  ['a controller that is slow to respond once', { controller: { kind: 'unknown' } }, 'healthy', [], ''],
  [
    'a rebalance',
    { partition: { isr: [1, 2], addingReplicas: [3] }, operation: 'rebalance' },
    'healthy',
    ['reassignment reassignment 3'],
    'A rebalance is adding replicas to 1 partition',
  ],
  [
    'a topic that has not begun to gain its third replica',
    { partition: { replicas: [1, 2], isr: [1, 2] }, minIsr: 1, isGrowing: true },
    'healthy',
    ['replicas-pending reassignment '],
    '1 topic(s) are still gaining replicas',
  ],
  [
    'a topic whose third host has not joined',
    { brokers: { 3: { host: 2 } }, partition: { replicas: [1, 2], isr: [1, 2] }, minIsr: 1, isGrowing: true },
    'healthy',
    ['replicas-pending reassignment '],
    'as soon as enough brokers run',
  ],
  [
    'a single host whose topics would gain replicas',
    {
      brokers: { 2: { host: 1 }, 3: { host: 1 } },
      controller: { ...QUORUM, voters: [1] },
      partition: { replicas: [1], isr: [1] },
      isGrowing: true,
    },
    'healthy',
    [],
    '',
  ],
  [
    'a stalled decommission',
    { brokers: { 1: reporting({ placementStall: 'No broker has room.' }) }, operation: 'decommission' },
    'healthy',
    ['placement-stalled reassignment '],
    'No broker has room',
  ],
  [
    'a new replica on a nearly full disk',
    { brokers: { 3: reporting({ pausedReplicas: 2 }) } },
    'healthy',
    ['reassignment-paused disk-full 3'],
    '2 new replicas',
  ],
  [
    'a second process with the ID of a broker',
    { brokers: { 1: reporting({ duplicateIds: [3] }), 2: reporting({ duplicateIds: [3] }) } },
    'degraded',
    ['duplicate-node-id configuration 3'],
    'Two running processes have node.id=3',
  ],
  [
    'a follower that has not compacted',
    { brokers: { 1: reporting({ tombstoneBlockers: [{ broker: 3, partitions: 4 }] }) } },
    'healthy',
    ['tombstone-removal-blocked unknown 3'],
    '4 partitions until broker 3',
  ],
  [
    'records that were lost a minute ago',
    { brokers: { 2: reporting({ losses: [{ topic: 'orders', partition: 0, offsetCount: 3, ageMs: 60_000 }] }) } },
    'degraded',
    ['records-lost corruption 2'],
    'consumers skip them: orders-0',
  ],
  [
    'records that were lost an hour ago',
    { brokers: { 2: reporting({ losses: [{ topic: 'orders', partition: 0, offsetCount: 3, ageMs: 3_600_000 }] }) } },
    'healthy',
    ['records-lost corruption 2'],
    'consumers skip them: orders-0',
  ],
  [
    'a stray log',
    { brokers: { 2: reporting({ strays: { count: 1, paths: ['/data/orders-0.1-stray'] } }) } },
    'healthy',
    ['stray-logs unknown 2'],
    'only copy of records: /data/orders-0.1-stray',
  ],
  [
    'a dedicated controller with a wrong clock',
    { brokers: { 1: reporting({ expiryPauses: [{ nodeId: 9, reason: 'wrong', offsetMs: -90_000 }] }) } },
    'degraded',
    ['expiry-paused clock 9'],
    '90 s behind the majority',
  ],
  [
    'a running broker in maintenance',
    { brokers: { 1: { mode: 'maintenance' } }, partition: { leader: 2 } },
    'healthy',
    ['maintenance maintenance 1'],
    'Broker 1 is in maintenance',
  ],
  ['the end of a rolling restart', { partition: { leader: 2 } }, 'healthy', ['unpreferred-leaders unknown '], 'Elect'],
  [
    'a topic with one replica',
    { partition: { replicas: [1], isr: [1] } },
    'healthy',
    ['single-replica configuration '],
    ': orders. Run `kavka topic alter --all --replicas 3`',
  ],
  [
    'two voters, and min ISR at the replication factor',
    { controller: { ...QUORUM, voters: [1, 2] }, minIsr: 3 },
    'healthy',
    ['few-voters configuration 1,2', 'strict-min-isr configuration '],
    'acks=all: orders. ',
  ],
  [
    'three processes on one host',
    {
      brokers: { 2: { host: 1 }, 3: { host: 1 } },
      controller: { ...QUORUM, voters: [1] },
      partition: { replicas: [1], isr: [1] },
    },
    'healthy',
    [],
    '',
  ],
  [
    'a failed disk whose replicas were rebuilt',
    { brokers: { 2: reporting({ offlineDirectories: ['/b'] }) } },
    'healthy',
    ['log-directories-offline log-directory 2'],
    'remove it from log.dirs',
  ],
  [
    'a killed node',
    { brokers: { 3: FENCED }, partition: { isr: [1, 2] }, ...votersDown(3) },
    'degraded',
    ['brokers-down broker-down 3', 'controllers-down unknown 3', 'under-replicated broker-down 3'],
    'Broker 3 is down or unreachable, which leaves 1 partition under-replicated',
  ],
  [
    'a stopped broker in maintenance',
    { brokers: { 3: { ...FENCED, mode: 'maintenance' } }, partition: { isr: [1, 2] } },
    'degraded',
    ['brokers-down maintenance 3', 'under-replicated broker-down 3', 'maintenance maintenance 3'],
    'down and in maintenance',
  ],
  [
    'a controlled shutdown',
    { brokers: { 3: { isStopping: true, responds: false } }, partition: { isr: [1, 2] } },
    'degraded',
    ['under-replicated broker-stopping 3'],
    'shutting down',
  ],
  [
    'a restarted broker that catches up',
    { brokers: { 3: reporting({ uptimeMs: 9_000, hasCaughtUp: false }) }, partition: { isr: [1, 2] } },
    'degraded',
    ['under-replicated broker-restarted 3'],
    'Broker 3 started 9 s ago',
  ],
  ['a slow follower', { partition: { isr: [1, 2] } }, 'degraded', ['under-replicated unknown 3'], 'cause is not known'],
  [
    'a slow follower during a rebalance',
    { brokers: { 4: {} }, partition: { replicas: [1, 2, 3, 4], isr: [1, 2], addingReplicas: [4] } },
    'degraded',
    ['under-replicated unknown 3', 'reassignment reassignment 4'],
    '',
  ],
  [
    'the rebuild of a failed disk',
    { partition: { isr: [1, 2], rebuilt: [3] } },
    'degraded',
    ['under-replicated reassignment 3'],
    '',
  ],
  [
    'a wrong cluster secret',
    {
      brokers: { 3: reporting({ replicationProblems: ['check the secret'], uptimeMs: 0 }) },
      partition: { isr: [1, 2] },
    },
    'degraded',
    ['under-replicated replication-blocked 3'],
    'check the secret',
  ],
  [
    'a failed disk',
    { brokers: { 3: reporting({ offlineDirectories: ['/b'] }) }, partition: { isr: [1, 2], withoutDirectory: [3] } },
    'degraded',
    ['log-directories-offline log-directory 3', 'under-replicated log-directory 3'],
    'Broker 3 reports /b as offline',
  ],
  [
    'a restarted follower on a full disk',
    { brokers: { 3: reporting({ fullDirectories: ['/b'], hasCaughtUp: false }) }, partition: { isr: [1, 2] } },
    'degraded',
    ['log-directories-full disk-full 3', 'under-replicated disk-full 3'],
    'Broker 3 reports /b as full',
  ],
  [
    'a full disk that also rejects offset commits',
    { brokers: { 3: reporting({ fullDirectories: ['/b'], isExhausted: true }) } },
    'degraded',
    ['log-directories-full disk-full 3'],
    'On broker 3, this also applies to consumer groups and transactions',
  ],
  ['a corrupt follower', { partition: { isr: [1, 2], lost: [3] } }, 'degraded', ['under-replicated corruption 3'], ''],
  [
    'a controller with a new disk',
    { controller: { ...QUORUM, votersDown: [3], votersReplaced: [3] } },
    'degraded',
    ['controllers-replaced new-metadata-directory 3'],
    'kavka quorum add 3',
  ],
  ['a running node that does not vote', votersDown(3), 'degraded', ['controllers-down unknown 3'], 'Node 3 is running'],
  [
    'a stopped dedicated controller',
    { controller: { ...QUORUM, voters: [7, 8, 9], votersDown: [9] } },
    'degraded',
    ['controllers-down unknown 9'],
    'Start controller 9',
  ],
  ['a paused broker', { brokers: { 2: SILENT } }, 'unavailable', ['brokers-unreachable unknown 2'], 'not known'],
  [
    'an observer that reaches only the controller',
    { brokers: { 2: SILENT, 3: SILENT } },
    'unavailable',
    ['brokers-unreachable unknown '],
    'Broker 1 reaches no other broker',
  ],
  [
    'an isolated observer, before it notices the loss of the controller',
    { brokers: { 2: SILENT, 3: SILENT }, controller: { kind: 'unknown' } },
    'unavailable',
    ['no-controller unknown '],
    'broker 1 is cut off',
  ],
  [
    'an isolated observer with stale metadata',
    { brokers: { 2: SILENT, 3: FENCED }, partition: { isr: [1] }, ...NO_CONTROLLER },
    'unavailable',
    ['no-controller unknown '],
    'The cause is not known',
  ],
  [
    'an observer that has lost only the controller',
    { brokers: { 1: reporting({ controllerId: null }), 2: reporting({ controllerId: 3 }) }, ...NO_CONTROLLER },
    'unavailable',
    ['no-controller observer-cut-off 1'],
    'although broker 2 does',
  ],
  [
    'a minority of two brokers',
    { brokers: { 1: reporting({ controllerId: null }), 3: SILENT, 4: SILENT, 5: SILENT }, ...NO_CONTROLLER },
    'unavailable',
    ['no-controller unknown '],
    '',
  ],
  [
    'two of three replicas down',
    { brokers: { 2: FENCED, 3: FENCED }, partition: { isr: [1] } },
    'unavailable',
    ['under-min-isr broker-down 2,3', 'brokers-down broker-down 2,3', 'under-replicated broker-down 2,3'],
    'under min ISR because brokers 2, 3 are down',
  ],
  [
    'an operation that raises the replication factor from 1',
    { partition: { isr: [1], addingReplicas: [2, 3] }, operation: 'replication-factor' },
    'healthy',
    ['reassignment reassignment 2,3'],
    '',
  ],
  [
    'a manual reassignment that does the same, for which min ISR is not capped',
    { partition: { isr: [1], addingReplicas: [2, 3] } },
    'unavailable',
    ['under-min-isr reassignment 2,3', 'reassignment reassignment 2,3'],
    '',
  ],
  [
    'the only replica down, and another broker too',
    { brokers: { 2: FENCED, 3: FENCED }, partition: { leader: null, replicas: [3], isr: [] } },
    'unavailable',
    ['offline-partitions broker-down 3', 'brokers-down broker-down 2,3', 'single-replica configuration '],
    'written because broker 3 is down',
  ],
  [
    'the only replica on an unmounted disk',
    { partition: { leader: null, replicas: [3], isr: [], withoutDirectory: [3] } },
    'unavailable',
    ['offline-partitions log-directory 3', 'single-replica configuration '],
    'offline or missing',
  ],
  [
    'an unclean recovery that waits',
    { brokers: { 3: FENCED }, partition: { leader: null, isr: [], elr: [3] } },
    'unavailable',
    ['offline-partitions unclean-recovery 3', 'brokers-down broker-down 3'],
    'may lack acknowledged records',
  ],
  [
    'an unclean recovery that compares the logs',
    { partition: { leader: null, isr: [] } },
    'unavailable',
    ['offline-partitions unknown '],
    'unclean-recovery-waiting',
  ],
  [
    'a repair that waits for a replica',
    {
      brokers: { 1: reporting({ corruptLogs: [{ topic: 'orders', partition: 0, offset: 40 }] }), 2: FENCED },
      partition: { replicas: [1, 2], isr: [1] },
      minIsr: 1,
    },
    'unavailable',
    ['corrupt-logs corruption 1,2', 'brokers-down broker-down 2', 'under-replicated broker-down 2'],
    'The repair waits, because broker 2 is unavailable',
  ],
  [
    'denied uploads, while a follower has the smallest disk',
    { brokers: { 1: tiering({ cause: 'denied' }), 2: tiering(null, { disks: [{ ...DISK, usableBytes: 18 * GIB }] }) } },
    'degraded',
    ['tiering-failed bucket-denied 1'],
    'Access to the bucket is denied. At the recent write rate, a disk of broker 2 is full in about 5 h.',
  ],
  [
    'an outage of the bucket, with two brokers on one disk',
    { brokers: { 1: tiering({ cause: 'unavailable' }), 2: { ...tiering({ cause: 'unavailable' }), host: 1 } } },
    'degraded',
    ['tiering-failed bucket-unavailable 1,2'],
    'is full in about 5 h',
  ],
  [
    'denied deletions, which delay no upload',
    { brokers: { 1: tiering({ cause: 'denied', lagBytes: 0 }) } },
    'degraded',
    ['tiering-failed bucket-denied 1'],
    'Tiered storage fails for 2 partitions on broker 1. Access to the bucket is denied. Check',
  ],
  [
    'slow uploads with a quota',
    { brokers: { 1: tiering({ cause: 'slow', message: null }, { quotaBytesPerSecond: 1_024, disks: [] }) } },
    'degraded',
    ['uploads-lagging unknown 1'],
    'Broker 1 may upload 1 KiB/s',
  ],
  [
    'a follower with another bucket',
    { brokers: { 1: tiering(null), 2: tiering({ cause: 'not-found', isLeader: false }, { bucket: 's3://b' }) } },
    'degraded',
    ['bucket-unreadable configuration 2'],
    'The bucket of broker 2 is s3://b',
  ],
  [
    'a follower whose directory is not shared',
    { brokers: { 1: tiering(null), 2: tiering({ cause: 'not-found', isLeader: false }) } },
    'degraded',
    ['bucket-unreadable unknown 2'],
    'or an object was deleted',
  ],
  ['a backup that has missed one point', backup({}), 'healthy', [], 'healthy'],
  ['a stale backup', backup({ unprotectedMs: 960_000 }), 'degraded', ['backup-stale unknown '], 'is 16 min old'],
  [
    'a backup that has never worked',
    backup({ newest: null, unprotectedMs: 960_000 }, 'backup'),
    'degraded',
    ['backup-failed unknown 1', 'backup-stale unknown '],
    'Broker 1, for 60 s: Access denied',
  ],
  [
    'a rolling restart that enables the backup',
    { brokers: { 1: backup({ newest: null }, 'backup').brokers[1] } },
    'healthy',
    ['backup-failed unknown 1', 'backup-disabled configuration 2,3'],
    'false on brokers 2, 3',
  ],
  [
    'a disabled backup',
    backup({ isEnabled: false, unprotectedMs: null }),
    'healthy',
    ['backup-disabled configuration '],
    'expires in 24 h',
  ],
  [
    'a partial restore point',
    backup({ partial: { count: 7, names: ['scratch-0', 'scratch-1'] } }),
    'healthy',
    ['backup-partial unknown '],
    'scratch-0, scratch-1, …',
  ],
  [
    'a cluster that waits for its restore',
    backup({ isEnabled: false, newest: null, unprotectedMs: null, isRestoreRequired: true }),
    'healthy',
    ['restore-required configuration '],
    'kavka.restore.required',
  ],
  [
    'a failing restore',
    backup({ isEnabled: false, newest: null, unprotectedMs: null, loadingTopics: 2 }, 'restore'),
    'degraded',
    ['restore-failed unknown 1', 'restore-loading unknown '],
    'loading 2 topics',
  ],
])('%s', (_, situation, status, verdicts, text) => {
  const found = diagnose(situation)
  expect(found.verdicts.map(({ kind, reason, nodes }) => `${kind} ${reason} ${nodes.join()}`)).toEqual(verdicts)
  expect(found.status).toBe(status)
  const said = found.verdicts.flatMap(({ cause, fix, evidence }) => [cause, fix, ...evidence])
  expect([found.summary, ...said].join(' ')).toContain(text)
})

test('a node is shown as down only on the word of the controller', () => {
  const states = (situation: Situation) => diagnose(situation).nodes.map(({ state }) => state)
  expect(states({ brokers: { 2: SILENT, 3: FENCED } })).toEqual(['up', 'unknown', 'down'])
  expect(states({ brokers: { 2: SILENT, 3: FENCED }, ...NO_CONTROLLER })).toEqual(['up', 'unknown', 'unknown'])
  expect(states({ controller: { ...QUORUM, votersDown: [3], votersReplaced: [3] } })).toEqual(['up', 'up', 'up'])
})
