import { ApiKey, ConfigResourceType, errorName, TRASHED_TOPICS_MAX, updateTrashRequest } from '@kavka/protocol'
import type { ListTrashResponse, TrashNote, TrashReportRecord, Uuid } from '@kavka/protocol'
import { TestCluster, testUuid } from '../../testing/test-cluster.ts'
import { registeredFeatures } from '../features/readable-parts.ts'
import { decodePartRecord, encodePartRecord, isPartRecord } from '../part-records.ts'
import { imageOf, recordsOf } from '../snapshot.ts'
import { UNKNOWN_END_MARGIN } from './restored-offsets.ts'
import { currentTopicId, formerTopicIds } from './restored-topics-part.ts'
import type { RestoredPartition } from './restored-topics-part.ts'
import { trashStateRecord } from './trash-part.ts'
import { trashUpkeep } from './trash-upkeep.ts'
import { isLiveOrRestorable, newClusterTrashRecord } from './trashed-topics.ts'

const DAY_MS = 86_400_000
type Replica = Partial<TrashReportRecord['replicas'][number]>

class TrashCluster extends TestCluster {
  topicId = testUuid(0)

  constructor(properties: Readonly<Record<string, string>> = {}) {
    super({ properties })
    this.start(1, 2, 3)
    // The test brokers register only the features that clients see.
    for (const { id, epoch, ...broker } of this.image.brokers.values())
      this.commit([
        { ...broker, kind: 'register-broker', brokerId: id, brokerEpoch: epoch, features: registeredFeatures },
      ])
    this.createTopic('orders', [[1, 2, 3]], { 'retention.ms': '5' })
  }

  delete(name = 'orders'): this {
    this.topicId = this.topic(name).id
    this.request(ApiKey.DeleteTopics, 5, { topicNames: [name], topics: [], timeoutMs: 0 })
    return this
  }

  send(notes: readonly TrashNote[]): string {
    return this.#errorOf(ApiKey.UpdateTrash, updateTrashRequest(notes))
  }

  list(): ListTrashResponse {
    return this.request(ApiKey.ListTrash, 0, {})
  }

  restore(name = 'orders', allowDataLoss = false): string {
    return this.#errorOf(ApiKey.RestoreTopic, { topicId: this.topicId, name, allowDataLoss })
  }

  purge(): string {
    return this.#errorOf(ApiKey.PurgeTopic, { topicId: this.topicId })
  }

  /** A null replica reports an empty trash. */
  report(replicas: Readonly<Record<number, Replica | null>>): void {
    const { principal, topicId } = this
    for (const [id, replica] of Object.entries(replicas)) {
      const brokerId = Number(id)
      const intact = {
        partition: 0,
        directoryId: this.image.brokers.get(brokerId as never)!.logDirs[0] ?? testUuid(brokerId),
        sizeBytes: 100,
        endOffset: 10,
        lastEpoch: 0,
        isIntact: true,
        isRecovered: false,
        hasNewMarkers: false,
        openTransactions: 0,
        logStartOffset: 0,
        newMarkerCount: 0,
        isReadable: false,
        markers: [],
      }
      const header = {
        topicId,
        brokerId,
        brokerEpoch: this.image.brokers.get(brokerId as never)!.epoch,
        attempt: this.image.trash.get(topicId)!.attempt,
        lostReplicas: [],
      }
      this.principal = `Node:${brokerId}`
      this.send([{ kind: 'trash-report', ...header, replicas: replica === null ? [] : [{ ...intact, ...replica }] }])
    }
    this.principal = principal
    this.tend()
  }

  restored(name = 'orders'): RestoredPartition {
    return this.image.restoredTopics.byId.get(this.topic(name).id)!.partitions[0]!
  }

  tend(nowMs = 0): void {
    this.commit(trashUpkeep(this.context, nowMs))
  }

  #errorOf(apiKey: number, body: object): string {
    return errorName(this.request<{ errorCode: number }>(apiKey, 0, body).errorCode)
  }
}

describe('deletion', () => {
  test('a new cluster keeps a deleted topic for a day, and its name is free at once', () => {
    const cluster = new TrashCluster().delete()
    cluster.createTopic('orders', [[1]])
    cluster.tend(DAY_MS - 1)
    expect(cluster.list()).toMatchObject({
      retentionMs: DAY_MS,
      topics: [{ name: 'orders', topicId: cluster.topicId }],
    })
    cluster.tend(DAY_MS)
    expect(cluster.list().topics).toEqual([])
    expect(cluster.restore('other')).toBe('UNKNOWN_TOPIC_ID')
  })

  test('an existing cluster opts in, and a static setting overrides the default of a new one', () => {
    const existing = new TrashCluster()
    existing.commit([{ ...newClusterTrashRecord, value: null }])
    expect(existing.delete().image.trash.size).toBe(0)
    existing.setConfig(ConfigResourceType.BROKER, '', 'kavka.topic.trash.retention.ms', '7')
    expect(existing.list().retentionMs).toBe(7)
    expect(new TrashCluster({ 'kavka.topic.trash.retention.ms': '0' }).delete().image.trash.size).toBe(0)
  })

  test('the registration that a controller of an early release has left behind does not disable the trash', () => {
    const cluster = new TrashCluster()
    const controller = { controllerId: 9 as never, incarnationId: testUuid(9), endpoints: [], features: [] }
    cluster.commit([{ kind: 'register-controller', ...controller }])
    expect(cluster.delete().image.trash.size).toBe(1)
  })

  test('a purged topic stays in the metadata until an offline broker has erased it too', () => {
    const cluster = new TrashCluster().delete()
    expect(cluster.purge()).toBe('NONE')
    cluster.report({ 1: null, 2: null })
    expect(cluster.image.trash.size).toBe(1)
    cluster.report({ 3: null })
    expect(cluster.image.trash.size).toBe(0)
  })

  test.each([
    ['other topics', 'purged'],
    ['topics of one name', 'kept'],
    ['empty topics', 'kept'],
    ['purged topics', 'kept'],
  ])('when %s fill the trash, the oldest topic is %s', (filling, state) => {
    const cluster = new TrashCluster().delete()
    const entry = cluster.image.trash.get(cluster.topicId)!
    for (let index = 0; index < TRASHED_TOPICS_MAX; index++) {
      const topicId = `id-${index}` as Uuid
      const name = filling === 'topics of one name' ? 'test' : `test-${index}`
      const report = {
        kind: 'trash-report',
        topicId,
        brokerEpoch: 0,
        attempt: 0,
        replicas: [],
        lostReplicas: [],
      } as const
      cluster.commit([
        { ...entry.topic, kind: 'trashed-topic', topicId, name, deletedAtMs: 1 },
        ...(filling === 'empty topics' ? entry.brokerIds.map((brokerId) => ({ ...report, brokerId })) : []),
        ...(filling === 'purged topics' ? [{ ...trashStateRecord(entry, { state: 'purged' }), topicId }] : []),
      ])
    }
    cluster.tend()
    expect(cluster.list().topics).toHaveLength(filling === 'purged topics' ? 1 : TRASHED_TOPICS_MAX)
    const oldest = cluster.image.trash.get(cluster.topicId)!
    expect(oldest.state).toBe(state)
    expect(oldest.problem?.startsWith('the trash is full') ?? false).toBe(state === 'purged')
  })

  test('a snapshot contains a restore in progress and the first outcome of each producer', () => {
    const cluster = new TrashCluster().delete()
    cluster.restore()
    cluster.report({ 1: {} })
    cluster.principal = 'Node:1'
    const outcome = {
      kind: 'trash-outcome',
      topicId: cluster.topicId,
      producerId: 7,
      producerEpoch: 0,
      partitions: [0],
    } as const
    for (const isCommitted of [false, true]) cluster.send([{ ...outcome, isCommitted }])
    const records = recordsOf(cluster.image).map((one) =>
      isPartRecord(one) ? decodePartRecord(encodePartRecord(one)) : one,
    )
    const entry = imageOf(records, 1, 1).trash.get(cluster.topicId)!
    expect(entry).toEqual(cluster.image.trash.get(cluster.topicId))
    expect(entry.outcomes.get('7')).toMatchObject([{ isCommitted: false }])
  })
})

describe('restore', () => {
  test('waits for every online broker, then creates the topic with a new ID, its settings and higher epochs', () => {
    const cluster = new TrashCluster().delete()
    expect(cluster.restore('again')).toBe('NONE')
    cluster.report({ 1: { endOffset: 9 }, 2: {} })
    expect(cluster.image.topics.byId.size).toBe(0)
    cluster.report({ 3: {} })
    expect(cluster.topic('again').id).not.toBe(cluster.topicId)
    expect(currentTopicId(cluster.image, cluster.topicId)).toBe(cluster.topic('again').id)
    expect(cluster.partition('again')).toMatchObject({ leader: 2, isr: [2, 3], leaderEpoch: 5, partitionEpoch: 1 })
    expect(cluster.image.configs.get('2:again')?.get('retention.ms')).toBe('5')
    expect(cluster.image.trash.size).toBe(0)
    expect(cluster.restore('again')).toBe('NONE')
  })

  test('never elects a replica that lagged, was evicted or is corrupt, unless data loss is allowed', () => {
    const cluster = new TrashCluster()
    cluster.alterIsr('orders', [1, 2])
    cluster.delete().restore()
    const left = { 1: null, 2: { isIntact: false }, 3: { endOffset: 4 } }
    cluster.report(left)
    expect(cluster.list().topics[0]).toMatchObject({ restore: null, incompletePartitionCount: 1 })
    expect(cluster.list().topics[0]!.problem).toContain('No online broker has a complete replica of partition 0')
    cluster.restore('orders', true)
    cluster.report(left)
    expect(cluster.partition('orders')).toMatchObject({ leader: 3, isr: [3], elr: [] })
  })

  test('with data loss, a corrupt replica leads alone if it is the longest', () => {
    const cluster = new TrashCluster()
    cluster.alterIsr('orders', [1, 2])
    const corrupt = { isIntact: false, isReadable: true }
    const replicas = { 1: corrupt, 2: corrupt, 3: { endOffset: 4 } }
    cluster.delete().restore()
    cluster.report(replicas)
    expect(cluster.list().topics[0]!.incompletePartitionCount).toBe(1)
    cluster.restore('orders', true)
    cluster.report(replicas)
    expect(cluster.partition('orders')).toMatchObject({ leader: 1, isr: [1] })
  })

  test('names the offline broker that has the only complete replica', () => {
    const cluster = new TrashCluster().delete()
    cluster.fence(3)
    cluster.restore()
    cluster.report({ 1: null, 2: null })
    expect(cluster.list().topics[0]!.problem).toContain('Broker 3 may have one, but is offline')
  })

  test('does not trust a single replica that may have lost unsynced records', () => {
    const cluster = new TrashCluster({ 'log.flush.interval.messages': '1000' }).delete()
    cluster.restore()
    cluster.report({ 1: { isRecovered: true }, 2: null, 3: null })
    expect(cluster.list().topics[0]!.incompletePartitionCount).toBe(1)
  })

  test('waits for an open transaction, and starts a log with new markers alone in the ISR', () => {
    const cluster = new TrashCluster().delete()
    cluster.restore()
    cluster.report({ 1: { openTransactions: 1 }, 2: { openTransactions: 1 }, 3: { openTransactions: 1 } })
    expect(cluster.list().topics[0]!.restore).toEqual({ name: 'orders', openTransactions: 1 })
    cluster.report({ 1: { hasNewMarkers: true } })
    expect(cluster.partition('orders')).toMatchObject({ leader: 1, isr: [1] })
  })

  test('gives identical replicas the same markers', () => {
    const cluster = new TrashCluster().delete()
    const markers = [{ producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, isCommitted: true }]
    cluster.restore()
    cluster.report({ 1: { markers }, 2: { markers }, 3: { markers } })
    expect(cluster.partition('orders').isr).toEqual([1, 2, 3])
    expect(cluster.restored()).toMatchObject({ isComplete: true, endOffset: 10, nextOffset: 11, markers })
  })

  test('uses the highest log start offset, also that of an offline broker', () => {
    const cluster = new TrashCluster().delete()
    cluster.report({ 3: { logStartOffset: 9 } })
    cluster.fence(3)
    cluster.restore()
    cluster.report({ 1: {}, 2: { logStartOffset: 4 } })
    expect(cluster.restored().logStartOffset).toBe(9)
  })

  test.each([
    ['an evicted replica had reported', { endOffset: 20 }, 20],
    ['no replica has reported', null, 4 + UNKNOWN_END_MARGIN],
  ])('does not reuse the offsets of lost records if %s its end', (_, first, nextOffset) => {
    const cluster = new TrashCluster()
    cluster.alterIsr('orders', [1, 2])
    cluster.delete().report({ 1: first })
    cluster.report({ 1: null })
    cluster.restore('orders', true)
    cluster.report({ 1: null, 2: null, 3: { endOffset: 4 } })
    expect(cluster.restored()).toMatchObject({ isComplete: false, endOffset: 4, nextOffset })
  })

  test('does not trust a replica that has become shorter since its first report', () => {
    const cluster = new TrashCluster().delete()
    cluster.report({ 1: {} })
    cluster.restore()
    cluster.report({ 1: { endOffset: 7 }, 2: null, 3: null })
    expect(cluster.list().topics[0]!.incompletePartitionCount).toBe(1)
  })

  test('maps all former IDs to the topic until it is erased', () => {
    const cluster = new TrashCluster()
    const formerIds = [0, 1].map(() => {
      cluster.delete().restore()
      cluster.report({ 1: {}, 2: {}, 3: {} })
      return cluster.topicId
    })
    const records = recordsOf(cluster.image).map((one) =>
      isPartRecord(one) ? decodePartRecord(encodePartRecord(one)) : one,
    )
    expect(formerTopicIds(imageOf(records, 1, 1), cluster.topic('orders').id)).toEqual(formerIds)
    expect(isLiveOrRestorable(cluster.delete().image, formerIds[0]!)).toBe(true)
    cluster.purge()
    expect(isLiveOrRestorable(cluster.image, formerIds[0]!)).toBe(false)
    cluster.report({ 1: null, 2: null, 3: null })
    cluster.tend()
    expect(cluster.image.restoredTopics.byFormerId.size).toBe(0)
  })

  test('cancels a reassignment and replaces an unregistered broker', () => {
    const cluster = new TrashCluster()
    cluster.createTopic('moved', [[1, 2]])
    cluster.request(ApiKey.AlterPartitionReassignments, 0, {
      allowReplicationFactorChange: true,
      topics: [{ name: 'moved', partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }],
    })
    cluster.delete('moved').fence(1)
    cluster.commit([
      { kind: 'unregister-broker', brokerId: 1 as never, brokerEpoch: cluster.image.brokers.get(1 as never)!.epoch },
    ])
    cluster.restore('moved')
    cluster.report({ 2: {}, 3: { endOffset: 2 } })
    expect(cluster.partition('moved')).toMatchObject({
      replicas: [2, 3],
      isr: [2],
      addingReplicas: [],
      removingReplicas: [],
    })
  })

  test('rejects a name that is taken, invalid or internal, also if it is taken during the restore', () => {
    const cluster = new TrashCluster().delete()
    expect(['a b', '__consumer_offsets'].map((name) => cluster.restore(name))).toEqual([
      'INVALID_TOPIC_EXCEPTION',
      'INVALID_TOPIC_EXCEPTION',
    ])
    cluster.restore()
    cluster.createTopic('orders', [[1]])
    cluster.report({ 1: {}, 2: {}, 3: {} })
    expect(cluster.list().topics[0]!.problem).toBe("Topic 'orders' already exists.")
    expect(cluster.restore()).toBe('TOPIC_ALREADY_EXISTS')
  })

  test('a client cannot send the notes of a broker', () => {
    expect(new TrashCluster().delete().send([])).toBe('INVALID_REQUEST')
  })
})
