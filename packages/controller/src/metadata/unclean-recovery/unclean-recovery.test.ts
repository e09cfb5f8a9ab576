import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { ElectLeadersResponse, NodeId } from '@kavka/protocol'
import { recoveryRecords } from '../../quorum/recovery.ts'
import { TestCluster, testUuid } from '../../testing/test-cluster.ts'
import type { TestBroker } from '../../testing/test-cluster.ts'
import { fenceBroker } from '../brokers/broker-transitions.ts'
import { LOST_DIRECTORY } from '../directories.ts'
import { ELIGIBLE_LEADER_REPLICAS } from '../features/supported-features.ts'
import { overdueElections } from '../partitions/maintenance.ts'
import { partitionChange } from '../records.ts'
import { GRACE_MS } from './choose-leader.ts'
import type { Report } from './recovery-facts.ts'
import { ReplicaLogState } from './replica-log.ts'

const TIMEOUT_MS = 30_000
const FOREVER_MS = 1e9
const CORRUPT = { state: ReplicaLogState.CORRUPT }
const EMPTY = { endOffset: 0, lastEpoch: -1 }
const ALWAYS_EMPTY = { ...EMPTY, wasAlwaysEmpty: true }
const NEW_DISK = { logDirs: [testUuid(50)] }
const UNSYNCED = { 'flush.messages': '1000' }

class Cluster extends TestCluster {
  constructor(configs: Record<string, string> = {}, replicas = [1, 2, 3]) {
    super()
    this.start(1, 2, 3).createTopic('t', [replicas], configs)
  }

  get leader(): number | null {
    return this.partition('t').leader
  }

  get isComplete(): boolean | undefined {
    return this.recovery.verdictOf(this.batches.at(-1)!.at(-1)!)?.isComplete
  }

  /** Fences the brokers in this order. */
  crash(...ids: number[]): this {
    for (const id of ids) this.fence(id)
    return this
  }

  restart(ids: number[], broker: TestBroker = {}): this {
    for (const id of ids) {
      this.register(id, { previousBrokerEpoch: -1, ...broker })
      this.heartbeat(id)
    }
    return this
  }

  /** Returns the leader after the reports and the wait. */
  after(waitMs: number, logs: Record<number, Partial<Report>> = {}): number | null {
    for (const [id, log] of Object.entries(logs)) this.reportLog(Number(id), 't', log)
    this.recover(waitMs)
    return this.leader
  }

  electUncleanly(): number | undefined {
    const request = { electionType: 1, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 0 }
    const response = this.request<ElectLeadersResponse>(ApiKey.ElectLeaders, 2, request)
    return response.replicaElectionResults[0]?.partitionResult[0]!.errorCode
  }

  disableElr(): this {
    this.commit([{ kind: 'feature-level', name: ELIGIBLE_LEADER_REPLICAS, level: 0 }])
    return this
  }
}

describe('after a restart of all brokers', () => {
  test.each<[string, Record<number, Partial<Report>>, number]>([
    ['the last leader has lost its tail', { 1: { endOffset: 10 }, 2: {}, 3: {} }, 2],
    ['the last leader is corrupt', { 1: CORRUPT, 2: { endOffset: 90 }, 3: {} }, 3],
    ['the longest log is corrupt', { 1: CORRUPT, 2: { endOffset: 90 }, 3: { endOffset: 90 } }, 1],
    ['a longer log has an older epoch', { 1: { lastEpoch: 1 }, 2: { endOffset: 120 }, 3: {} }, 1],
    [
      'a longer log has an older epoch, and the metadata is an older backup',
      { 1: { lastEpoch: 8, endOffset: 120 }, 2: { lastEpoch: 9, lastEpochStartOffset: 90 }, 3: { lastEpoch: 7 } },
      2,
    ],
    ['an empty log has the latest epoch', { 1: { endOffset: 0, lastEpoch: 1 }, 2: {}, 3: {} }, 2],
    ['a short log has an impossible epoch', { 1: { endOffset: 10, lastEpoch: 1 << 20 }, 2: {}, 3: {} }, 2],
  ])('the most complete log is elected at once if %s', (_, logs, leader) => {
    expect(new Cluster().crash(3, 2, 1).restart([1, 2, 3]).after(0, logs)).toBe(leader)
  })

  test('a complete log is preferred to an equal one, which can have missed a deletion', () => {
    const cluster = new Cluster({ 'min.insync.replicas': '2' }).crash(1, 2, 3).restart([1, 2, 3])
    expect(cluster.after(0, { 1: {}, 2: {}, 3: {} })).toBe(2)
  })

  test('a complete log is preferred to a later epoch that diverges from it', () => {
    const logs = { 1: {}, 2: { lastEpoch: 1, lastEpochStartOffset: 99 }, 3: { endOffset: 50 } }
    expect(new Cluster().crash(3, 2, 1).restart([1, 2, 3]).after(0, logs)).toBe(1)
  })

  test.each([
    [{}, true],
    [UNSYNCED, false],
  ])('the only replica is elected at once; with the settings %j, completeness is %s', (configs, isComplete) => {
    const cluster = new Cluster(configs, [1]).crash(1).restart([1])
    expect(cluster.after(0, { 1: {} })).toBe(1)
    expect(cluster.isComplete).toBe(isComplete)
  })

  test.each([
    ['1', 'on'],
    ['2', 'on'],
    ['1', 'off'],
  ])('two of three brokers serve while the leader is down, with min ISR %s and ELR %s', (minIsr, elr) => {
    const cluster = new Cluster({ 'min.insync.replicas': minIsr })
    if (elr === 'off') cluster.disableElr()
    cluster.unconfirmed.add(1)
    cluster.nowMs += 10_000
    cluster.restart([2, 3]).crash(1)
    expect(cluster.after(0, { 2: {}, 3: {} })).toBeNull()
    expect(cluster.after(GRACE_MS)).toBe(3)
    expect(cluster.isComplete).toBe(true)
  })

  test.each<[string, number | null, Record<string, string>, Partial<Report>]>([
    ['is intact', 2, {}, {}],
    ['is not synced', null, UNSYNCED, {}],
    ['is corrupt', null, {}, CORRUPT],
    ['is empty and may have lost its files', null, {}, EMPTY],
    ['was always empty', 2, {}, ALWAYS_EMPTY],
    ['was always empty, but is not synced', null, UNSYNCED, ALWAYS_EMPTY],
  ])('if the only surviving log %s, the leader after the timeout is %s', (_, leader, configs, log) => {
    const cluster = new Cluster(configs, [1, 2])
    cluster.unconfirmed.add(1)
    cluster.nowMs += 10_000
    expect(
      cluster
        .restart([2])
        .crash(1)
        .after(TIMEOUT_MS - 1, { 2: log }),
    ).toBeNull()
    expect(cluster.after(1)).toBe(leader)
  })

  test.each([
    [[1, 2, 3], undefined],
    [[1, 3], 'times-out' as const],
  ])('a survivor of %j leads although a new controller fenced the dead broker last', (replicas, transition) => {
    const cluster = new Cluster({}, replicas)
    const survivors = replicas.slice(1)
    for (const id of replicas) cluster.unconfirmed.add(id)
    for (const id of [...survivors, 1])
      cluster.commit(fenceBroker(cluster.context, cluster.image.brokers.get(id as NodeId)!, transition))
    cluster.unconfirmed.clear()
    cluster.nowMs += 10_000
    expect(cluster.restart(survivors).after(TIMEOUT_MS, Object.fromEntries(survivors.map((id) => [id, {}])))).toBe(3)
    expect(cluster.isComplete).toBe(true)
  })

  test('the failover of two replicas does not wait for a heartbeat to the new controller', () => {
    const cluster = new Cluster({}, [1, 2])
    cluster.unconfirmed.add(1).add(2)
    expect(cluster.crash(1).leader).toBe(2)
  })

  test('the empty replica of a reassignment does not shorten the wait for an eligible replica', () => {
    const cluster = new Cluster({ 'min.insync.replicas': '2' }, [1, 2]).crash(1, 2).restart([1])
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [3, 1] }] }]
    cluster.request(ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs: 0 })
    expect(cluster.partition('t')).toMatchObject({ addingReplicas: [3], elr: [2] })
    expect(cluster.after(TIMEOUT_MS - 1, { 1: {}, 3: EMPTY })).toBeNull()
  })

  test.each([{}, { 'unclean.leader.election.enable': 'true' }])(
    'a last leader that was always empty does not wait for the timeout, with the settings %j',
    (configs) => {
      expect(new Cluster(configs).crash(3, 2, 1).restart([1]).after(GRACE_MS, { 1: ALWAYS_EMPTY })).toBe(1)
    },
  )

  test('a last leader that has lost its files is not elected after the timeout', () => {
    const cluster = new Cluster({}, [1, 2]).crash(2, 1).restart([1])
    expect(cluster.after(FOREVER_MS, { 1: { ...EMPTY, hasLostFiles: true } })).toBeNull()
  })

  test('a log that was always empty proves nothing if its replica had left the ISR', () => {
    expect(new Cluster().crash(3, 2, 1).restart([2]).after(FOREVER_MS, { 2: ALWAYS_EMPTY })).toBeNull()
  })

  test('the last ISR member leads again as soon as it sends a heartbeat', () => {
    const cluster = new Cluster({}, [1, 2])
    cluster.unconfirmed.add(1)
    cluster.nowMs += 10_000
    expect(cluster.restart([2]).after(TIMEOUT_MS - 1, { 2: {} })).toBeNull()
    cluster.unconfirmed.clear()
    cluster.commit(overdueElections(cluster.context))
    expect(cluster.partition('t')).toMatchObject({ leader: 1, lastKnownElr: [], leaderRecovery: 'recovered' })
  })

  test.each<[string, Record<string, string>, Partial<Report>]>([
    ['its topic does not sync', UNSYNCED, {}],
    ['it is empty', {}, EMPTY],
  ])('the last leader waits for the timeout if %s', (_, configs, log) => {
    const cluster = new Cluster(configs).crash(3, 2, 1).restart([1])
    expect(cluster.after(TIMEOUT_MS - 1, { 1: log })).toBeNull()
    expect(cluster.events).toMatchObject([{ fields: { waitingFor: [2, 3], until: 'timeout' } }])
    expect(cluster.after(1)).toBe(1)
  })

  test.each<[string, TestBroker, Partial<Report>]>([
    ['is corrupt', {}, CORRUPT],
    ['has a new disk', NEW_DISK, EMPTY],
    ['is offline', {}, { state: ReplicaLogState.OFFLINE }],
  ])('an absent replica is awaited until an administrator decides if the last leader %s', (_, broker, log) => {
    const cluster = new Cluster().crash(3, 2, 1).restart([1], broker).restart([2])
    expect(cluster.after(FOREVER_MS, { 1: log, 2: { endOffset: 200 } })).toBeNull()
    expect(cluster.events).toMatchObject([{ event: 'unclean-recovery-waiting', fields: { until: 'consent' } }])
    expect(cluster.electUncleanly()).toBe(ErrorCode.NONE)
    expect([cluster.leader, cluster.isComplete]).toEqual([2, false])
  })

  test('a new controller elects a replica whose report has overtaken its heartbeat', () => {
    const cluster = new Cluster({}, [1]).crash(1).restart([1])
    cluster.unconfirmed.add(1)
    expect(cluster.after(0, { 1: {} })).toBe(1)
  })

  test('a replica that left the ISR before the last commit proves nothing', () => {
    const cluster = new Cluster({ 'min.insync.replicas': '2' }).crash(3, 2).restart([2])
    cluster.start(3).alterIsr('t', [1, 3])
    expect(cluster.crash(3, 1).partition('t')).toMatchObject({ elr: [1, 3], lastKnownElr: [1] })
    expect(cluster.after(FOREVER_MS, { 2: {} })).toBeNull()
  })

  test('a replica that is marked as lost gets its directory back if it is the best', () => {
    const cluster = new Cluster({}, [1, 2]).crash(2, 1).restart([1, 2])
    cluster.commit([partitionChange(cluster.topic('t').id, 0, { directories: [testUuid(1), LOST_DIRECTORY] })])
    expect(cluster.after(0, { 1: EMPTY, 2: CORRUPT })).toBe(2)
    expect(cluster.partition('t').directories).toEqual([testUuid(1), testUuid(2)])
  })

  test('without ELR, the last ISR member is not trusted after an unclean shutdown', () => {
    const cluster = new Cluster().disableElr().crash(3, 2, 1).restart([1, 2, 3])
    expect(cluster.partition('t')).toMatchObject({ leader: null, isr: [], lastKnownElr: [1] })
    expect(cluster.after(0, { 1: EMPTY, 2: {}, 3: {} })).toBe(2)
  })

  test('the only replica on a new disk needs consent', () => {
    const cluster = new Cluster({}, [1]).crash(1).restart([1], NEW_DISK)
    expect(cluster.after(FOREVER_MS, { 1: EMPTY })).toBeNull()
    cluster.setConfig(2, 't', 'unclean.leader.election.enable', 'true')
    expect(cluster.after(0)).toBe(1)
  })
})

describe('a report is ignored', () => {
  test('after its broker has restarted', () => {
    const cluster = new Cluster().crash(3, 2, 1).restart([1, 2, 3])
    cluster.reportLog(3, 't')
    expect(cluster.crash(3).restart([3]).after(0, { 1: {}, 2: {} })).toBeNull()
  })

  test('if it describes an earlier state of the partition', () => {
    const cluster = new Cluster({}, [1]).crash(1).restart([1])
    expect(cluster.after(FOREVER_MS, { 1: { partitionEpoch: 1 } })).toBeNull()
  })
})

describe('with consent', () => {
  const allowed = { 'unclean.leader.election.enable': 'true' }

  test('the setting elects the longest online log', () => {
    expect(
      new Cluster(allowed)
        .crash(3, 2, 1)
        .start(2, 3)
        .after(GRACE_MS, { 2: { endOffset: 5 }, 3: {} }),
    ).toBe(3)
  })

  test('the setting elects an empty log only after the timeout', () => {
    const cluster = new Cluster(allowed).crash(3, 2, 1).restart([2], NEW_DISK)
    expect(cluster.after(TIMEOUT_MS - 1, { 2: EMPTY })).toBeNull()
    expect(cluster.after(1)).toBe(2)
  })

  test('a request needs the reports of all online replicas', () => {
    const cluster = new Cluster().crash(3, 2, 1).start(2, 3)
    cluster.reportLog(2, 't', EMPTY)
    expect(cluster.electUncleanly()).toBe(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE)
    cluster.reportLog(3, 't')
    expect([cluster.electUncleanly(), cluster.leader]).toEqual([ErrorCode.NONE, 3])
  })
})

describe('after a quorum recovery', () => {
  function recovered(): Cluster {
    const cluster = new Cluster()
    cluster.commit(recoveryRecords(cluster.image))
    return cluster.crash(1, 2, 3)
  }

  test('the ISR is not trusted, and the leader epoch passes that of every log', () => {
    const cluster = recovered().start(1, 2).restart([3], NEW_DISK)
    expect(cluster.after(0, { 1: {}, 2: { lastEpoch: 7, endOffset: 150 }, 3: EMPTY })).toBe(2)
    expect(cluster.partition('t').leaderEpoch).toBe(8)
  })

  test('producer IDs that the lost entries may have allocated are skipped', () => {
    expect(recovered().image.nextProducerId).toBeGreaterThan(1_000_000)
  })

  test('a survivor leads after the timeout, but an empty replacement never does', () => {
    const cluster = recovered().restart([2], NEW_DISK)
    expect(cluster.after(FOREVER_MS, { 2: EMPTY })).toBeNull()
    expect(cluster.start(1).after(0, { 1: {} })).toBe(1)
    expect(
      recovered()
        .start(1)
        .after(TIMEOUT_MS - 1, { 1: {} }),
    ).toBeNull()
  })
})
