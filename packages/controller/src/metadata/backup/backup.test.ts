import { ApiKey, errorName } from '@kavka/protocol'
import type { StartRestoreRequest, StartRestoreRequestTopic, UpdateBackupRequest, Uuid } from '@kavka/protocol'
import { TestCluster } from '../../testing/test-cluster.ts'
import { newestRestorePoint } from '../backup-part.ts'
import { topicOverrides } from '../effective-configs.ts'
import { registeredFeatures } from '../features/readable-parts.ts'
import { decodePartRecord, encodePartRecord, isEmptyPart, isPartRecord } from '../part-records.ts'
import { isLoadingFromBackup } from '../restores-part.ts'
import { imageOf, recordsOf } from '../snapshot.ts'
import { producerIdsFrom } from '../producer-ids/allocate-producer-ids.ts'
import { BUCKET_FEATURE } from '../tiers/tier-settings.ts'
import { decideCreateTopics } from '../topics/create-topics.ts'

const ID = 'AAAAAAAAAAAAAAAAAAAAZA' as Uuid
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAZQ' as Uuid
const PARTITION = {
  startOffset: 0,
  endOffset: 5,
  sizeBytes: 9,
  manifestVersion: 1,
  manifestAttempt: 'a',
  tier: null,
  gaps: [],
}
const ORDERS: StartRestoreRequestTopic = {
  name: 'orders',
  sourceTopicId: TOPIC_ID,
  formerIds: [],
  leaderEpoch: 1_000_007,
  replicationFactor: 2,
  offsetGap: 0,
  configs: [],
  tierOrigins: [],
  partitions: [PARTITION, PARTITION],
}

class BackupCluster extends TestCluster {
  constructor(features = [...registeredFeatures, BUCKET_FEATURE]) {
    super()
    this.start(1, 2)
    for (const { id, epoch, ...broker } of this.image.brokers.values())
      this.commit([{ ...broker, kind: 'register-broker', brokerId: id, brokerEpoch: epoch, features }])
  }

  send(apiKey: number, body: object): string {
    return errorName(this.request<{ errorCode: number }>(apiKey, 0, body).errorCode)
  }

  update(action: string, sequence: number, change: Partial<UpdateBackupRequest> = {}): string {
    const point = { attempt: 'a', timeMs: 1, isComplete: true, topics: 1, sizeBytes: 1, stale: null }
    return this.send(ApiKey.UpdateBackup, { brokerId: 1, backupId: ID, action, sequence, ...point, ...change })
  }

  restore(change: Partial<StartRestoreRequest> = {}): string {
    const source = { restoreId: ID, url: '/b', backupId: ID, sequence: 1, timeMs: 1, nextProducerId: 5_000 }
    const flags = { isWholeCluster: true, isReadOnly: false, isLast: true, validateOnly: false }
    return this.send(ApiKey.StartRestore, {
      ...source,
      ...flags,
      allowsDataLoss: false,
      losses: [],
      records: [],
      settings: [],
      topics: [ORDERS],
      ...change,
    })
  }

  loaded(partition: number, leaderEpoch = 1_000_007): string {
    return this.send(ApiKey.UpdateRestore, {
      restoreId: ID,
      action: 'loaded',
      topicId: TOPIC_ID,
      partition,
      leaderEpoch,
      nextOffset: 5,
      timeMs: 1,
    })
  }
}

describe('the backup', () => {
  test('starts only if every broker has a bucket', () => {
    expect(new BackupCluster([...registeredFeatures]).update('start', 0)).toBe('INVALID_REQUEST')
  })

  test('only the runner commits a point, and each sequence number is committed once', () => {
    const cluster = new BackupCluster()
    expect([cluster.update('start', 0), cluster.update('start', 0)]).toEqual(['NONE', 'INVALID_UPDATE_VERSION'])
    expect(cluster.update('add-point', 1, { brokerId: 2 })).toBe('NOT_COORDINATOR')
    expect(cluster.update('add-point', 1)).toBe('NONE')
    expect(cluster.update('add-point', 1, { attempt: 'b' })).toBe('INVALID_UPDATE_VERSION')
    expect(cluster.update('add-point', 2, { isComplete: false })).toBe('NONE')
    expect(newestRestorePoint(cluster.image.backup.current)).toMatchObject({ sequence: 1, attempt: 'a' })
  })

  test('the last point goes only with the backup, which then accepts no point', () => {
    const cluster = new BackupCluster()
    cluster.update('start', 0)
    cluster.update('add-point', 1)
    for (const action of ['remove-point', 'end', 'remove'])
      expect(cluster.update(action, 1)).toBe('INVALID_UPDATE_VERSION')
    expect([cluster.update('end', 2), cluster.update('add-point', 2)]).toEqual(['NONE', 'INVALID_UPDATE_VERSION'])
    cluster.update('remove', 0)
    expect(isEmptyPart(cluster.image, 'backup')).toBe(true)
  })
})

describe('a restore', () => {
  test('keeps the topic IDs, skips producer IDs, and can be repeated', () => {
    const cluster = new BackupCluster()
    expect([cluster.restore({ isLast: false }), cluster.restore(), cluster.restore()]).toEqual(['NONE', 'NONE', 'NONE'])
    expect([cluster.topic('orders').id, cluster.partition('orders').leaderEpoch]).toEqual([TOPIC_ID, 1_000_007])
    expect(cluster.image.nextProducerId).toBeGreaterThanOrEqual(100_005_000)
  })

  test('needs an empty cluster, or a free name for a single topic', () => {
    const cluster = new BackupCluster()
    cluster.createTopic('payments', [[1]])
    expect(cluster.restore()).toBe('TOPIC_ALREADY_EXISTS')
    expect(cluster.restore({ isWholeCluster: false, topics: [ORDERS, { ...ORDERS, name: 'payments' }] })).toBe(
      'TOPIC_ALREADY_EXISTS',
    )
    expect(isEmptyPart(cluster.image, 'restores')).toBe(true)
    expect(cluster.restore({ isWholeCluster: false })).toBe('NONE')
    expect(cluster.topic('orders').id).not.toBe(TOPIC_ID)
  })

  test.each([
    [false, 'NONE'],
    [true, 'INVALID_REQUEST'],
  ])('follows earlier producers only if their IDs did not start at 0 (%#)', (startedAtZero, result) => {
    const cluster = new BackupCluster()
    if (startedAtZero) cluster.commit([producerIdsFrom(1_000)])
    const [broker] = cluster.image.brokers.values()
    cluster.send(ApiKey.AllocateProducerIds, { brokerId: broker!.id, brokerEpoch: broker!.epoch })
    expect(cluster.restore()).toBe(result)
  })

  test('keeps clients from creating topics until it has created its own', () => {
    const cluster = new BackupCluster()
    const create = (kavkaRestoreRequired: boolean): string => {
      const { context } = cluster
      const settings = { ...context.settings, config: { ...context.settings.config, kavkaRestoreRequired } }
      const topics = [{ name: 'new', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
      const decision = decideCreateTopics({ ...context, settings }, { topics, timeoutMs: 0, validateOnly: false })
      return errorName(decision.respond(0).topics![0]!.errorCode!)
    }
    expect([create(false), create(true)]).toEqual(['NONE', 'LEADER_NOT_AVAILABLE'])
    cluster.restore({ isLast: false })
    expect(create(false)).toBe('LEADER_NOT_AVAILABLE')
    cluster.restore()
    expect(create(true)).toBe('NONE')
  })

  test('gives a topic the defaults of the source that differ', () => {
    const cluster = new BackupCluster()
    const configs = ['retention.ms', 'retention.bytes'].map((name) => ({ name, value: '-1', isDefault: true }))
    cluster.restore({ topics: [{ ...ORDERS, configs }] })
    expect([...topicOverrides(cluster.image, 'orders')]).toEqual([['retention.ms', '-1']])
  })

  test('opens a topic when the current leaders have loaded all of its partitions', () => {
    const cluster = new BackupCluster()
    cluster.restore()
    expect([cluster.loaded(0), cluster.loaded(0), cluster.loaded(1, 7)]).toEqual([
      'NONE',
      'NONE',
      'FENCED_LEADER_EPOCH',
    ])
    expect(isLoadingFromBackup(cluster.image, TOPIC_ID)).toBe(true)
    cluster.loaded(1)
    expect([isLoadingFromBackup(cluster.image, TOPIC_ID), cluster.partition('orders').leaderEpoch]).toEqual([
      false,
      1_000_008,
    ])
  })
})

test('a snapshot keeps the backup and the restores', () => {
  const cluster = new BackupCluster()
  cluster.restore()
  cluster.loaded(1)
  cluster.update('start', 0)
  for (const sequence of [1, 2, 3]) cluster.update('add-point', sequence)
  cluster.update('remove-point', 1)
  const records = recordsOf(cluster.image)
  const image = imageOf(
    records.map((one) => (isPartRecord(one) ? decodePartRecord(encodePartRecord(one)) : one)),
    0,
    0,
  )
  expect(recordsOf(image)).toEqual(records)
  expect(image.backup.current).toMatchObject({ firstSequence: 2, nextSequence: 4 })
  expect(image.restores.topics.get(TOPIC_ID)!.progress.get(1)).toMatchObject({ nextOffset: 5 })
})
