/**
 * Loads a `__consumer_offsets` partition written by Apache Kafka 4.3.1 and compares it with the output of Kafka's dump
 * tool.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { assertPresent } from '@kavka/kernel'
import { batchesIn, consumerProtocolAssignmentCodec, Reader, recordsOf } from '@kavka/protocol'
import type { LogRecord, Uuid } from '@kavka/protocol'
import { replayBatches } from '../runtime/testing/replay-batches.ts'
import { emptyImage } from '@kavka/controller'
import { defaultGroupOptions } from './group-options.ts'
import { consumerRecords, recordOf } from './core/consumer/consumer-records.ts'
import { GroupPartitionCore } from './core/group-partition-core.ts'
import {
  decodeGroupValue,
  decodeOffsetValue,
  decodeRecordKey,
  groupTombstone,
  newGroupRecord,
  offsetRecord,
  offsetTombstone,
} from './core/group-records.ts'
import { groupMetadataRecord } from './core/classic/classic-records.ts'
import { GroupTable } from './core/group-table.ts'
import { describeConsumerGroup } from './core/operations/describe-consumer-group.ts'
import { describeGroup } from './core/operations/describe-group.ts'
import { describeStreamsGroup } from './core/operations/describe-streams-group.ts'
import { streamsRecords } from './core/streams/streams-records.ts'
import { describeShareGroup } from './core/operations/describe-share-group.ts'
import { fetchOffsets } from './core/operations/fetch-offsets.ts'
import { joinGroup } from './core/operations/join-group.ts'
import { keptShareState } from './core/operations/kept-share-state.ts'
import { shareRecords } from './core/share/share-records.ts'
import { defaultGroupDefaults } from './testing/default-settings.ts'
import { topic } from './testing/topics-image.ts'
import { RebalanceHistory } from './rebalance-history.ts'

const directory = join(__dirname, 'testdata', 'kafka-4.3.1')
const log = readFileSync(join(directory, 'consumer-offsets.log'))
const dump = readFileSync(join(directory, 'consumer-offsets.dump'), 'utf8').split('\n')

/**
 * Derives the committed offsets from the dump without using this package: the last value per key, with transaction
 * markers applied.
 */
function dumpedOffsets(): Map<string, { offset: number; metadata: string }> {
  const offsets = new Map<string, { offset: number; metadata: string }>()
  let pending: [string, { offset: number; metadata: string }][] = []
  let transactional = false
  for (const line of dump) {
    if (line.startsWith('baseOffset:')) transactional = line.includes('isTransactional: true isControl: false')
    if (line.includes('endTxnMarker: COMMIT')) for (const [key, value] of pending) offsets.set(key, value)
    if (line.includes('endTxnMarker:')) pending = []
    const record = /key: (\{"type":"1".*\}\}) payload: (.*)$/.exec(line)
    if (record === null) continue
    const { group, topic, partition } = JSON.parse(record[1]!).data
    const key = `${group}/${topic}-${partition}`
    if (record[2] === '<DELETE>') offsets.delete(key)
    else {
      const { offset, metadata } = JSON.parse(record[2]!).data
      if (transactional) pending.push([key, { offset, metadata }])
      else offsets.set(key, { offset, metadata })
    }
  }
  return offsets
}

const EVENTS = topic('events', 'iJ0hhef6ROGLWYRK633lsg' as Uuid, 2)
const APPEND_TIME = topic('append-time', '4DU8j8PfR-68nAgze_nQvg' as Uuid, 1)
const topics = [EVENTS, APPEND_TIME]
const image = {
  ...emptyImage,
  topics: { byId: new Map(topics.map((one) => [one.id, one])), byName: new Map(topics.map((one) => [one.name, one])) },
}

function loaded(): GroupPartitionCore {
  const core = new GroupPartitionCore(defaultGroupOptions, {
    newUuid: () => 'uuid',
    image: () => image,
    isEmptyLog: () => null,
    groupDefaults: () => defaultGroupDefaults,
    rebalances: new RebalanceHistory(),
    shareGroupRebalanced: () => {},
  })
  expect(replayBatches(core, log, 0)).toEqual({ kind: 'replayed', recordCount: 83 })
  core.loaded({ wallMs: 1_795_256_400_000, monotonicMs: 0 })
  return core
}

function records(): LogRecord[] {
  const found: LogRecord[] = []
  for (const step of batchesIn(log)) {
    const read = recordsOf(log, step.at)
    if (!read.ok) throw new Error(read.error.message)
    found.push(...read.value)
  }
  return found
}

test('serves exactly the offsets in the dump', () => {
  const core = loaded()
  const expected = dumpedOffsets()
  expect(expected.size).toBeGreaterThan(8)
  const served = new Map<string, { offset: number; metadata: string }>()
  for (const groupId of new Set(Array.from(expected.keys(), (key) => key.split('/')[0]!)).add('deleted-group')) {
    const { topics } = core.answer(fetchOffsets, { groupId, topics: null, stability: 'stable-only' })
    for (const { name, partitions } of topics) {
      for (const { partitionIndex, committedOffset, metadata, errorCode } of partitions) {
        expect(errorCode).toBe(0)
        served.set(`${groupId}/${name}-${partitionIndex}`, { offset: committedOffset, metadata })
      }
    }
  }
  expect(Object.fromEntries(served)).toEqual(Object.fromEntries(expected))
  expect(served.get('txn-group/events-0')).toEqual({ offset: 3, metadata: 'in txn é' })
  expect(core.unreadableRecords).toBe(0)
})

test('the restored classic group matches the dump', () => {
  const lastLine = dump.findLast((line) => line.includes('key: {"type":"2","data":{"group":"classic-group"}}'))
  const payload = JSON.parse(assertPresent(lastLine, 'the group is in the dump').split(' payload: ')[1]!).data
  const group = loaded().answer(describeGroup, { groupId: 'classic-group' })
  expect(group.groupState).toBe(payload.members.length > 0 ? 'Stable' : 'Empty')
  expect(group.protocolType).toBe(payload.protocolType)
  const members = payload.members.map((member: Record<string, unknown>) => [
    member['memberId'],
    member['groupInstanceId'],
    member['clientId'],
    member['clientHost'],
  ])
  expect(group.members.map((m) => [m.memberId, m.groupInstanceId, m.clientId, m.clientHost])).toEqual(members)
})

test('an earlier generation is restored with its members and assignments', () => {
  const table = new GroupTable()
  const record = assertPresent(
    records().find(({ offset }) => offset === 10),
    'generation 2 stands at offset 10',
  )
  table.restore('classic-group', decodeGroupValue(record.value!))
  const group = table.get('classic-group')
  if (group?.type !== 'classic') throw new Error('the group is a classic one')
  expect([group.state.kind, group.generationId, group.protocolName, group.members.size]).toEqual([
    'Stable',
    2,
    'range',
    2,
  ])
  expect([...assertPresent(group.subscribedTopics, 'subscriptions are read')].toSorted()).toEqual([
    'append-time',
    'events',
  ])
  expect(group.staticMembers.get('static-1')).toBe(group.leaderId)
  const reader = new Reader(group.member(group.leaderId!).assignment)
  const version = reader.int16()
  const assigned = consumerProtocolAssignmentCodec.decode(reader, Math.min(version, 0)).assignedPartitions
  expect(assigned.map(({ topic, partitions }) => [topic, partitions])).toEqual([
    ['append-time', [0]],
    ['events', [0]],
  ])
  const written = groupMetadataRecord(
    group,
    new Map(Array.from(group.members.values(), (m) => [m.memberId, m.assignment])),
  )
  expect(written.value!.toString('hex')).toBe(record.value!.toString('hex'))
  expect(written.key.toString('hex')).toBe(record.key!.toString('hex'))
})

test('records are written byte for byte as Kafka writes them', () => {
  let compared = 0
  for (const { key, value } of records()) {
    if (key === null || key.length <= 4) continue
    const decoded = decodeRecordKey(key)
    if (decoded.kind === 'offset') {
      const { groupId, topic, partition } = decoded
      const written =
        value === null
          ? offsetTombstone(groupId, topic, partition)
          : offsetRecord(groupId, topic, partition, decodeOffsetValue(key, value))
      expect(written).toEqual({ key, value })
      compared++
    } else if (decoded.kind === 'consumer') {
      const change = consumerRecords.changeOf(key, value)
      if (change === null) continue
      expect(recordOf(decoded.groupId, change)).toEqual({ key, value })
      compared++
    } else if (decoded.kind === 'streams') {
      expect(streamsRecords.recordOf(decoded.groupId, streamsRecords.changeOf(key, value)!)).toEqual({ key, value })
      compared++
    } else if (decoded.kind === 'share') {
      expect(
        shareRecords.recordOf(decoded.groupId, assertPresent(shareRecords.changeOf(key, value), 'it is known')),
      ).toEqual({ key, value })
      compared++
    } else if (decoded.kind === 'group') {
      const stored = value === null ? null : decodeGroupValue(value)
      const written =
        stored === null
          ? groupTombstone(decoded.groupId)
          : newGroupRecord(decoded.groupId, stored.currentStateTimestamp)
      expect(written.key).toEqual(key)
      if (stored === null || stored.generation === 0) expect(written.value).toEqual(value)
      compared++
    }
  }
  expect(compared).toBeGreaterThan(50)
})

test('the restored consumer group matches the dump', () => {
  const group = loaded().answer(describeConsumerGroup, { groupId: 'new-group' })
  // Kafka's topic hash differs from Kavka's, which causes one rebalance that moves no partition.
  expect([group.groupState, group.groupEpoch, group.assignmentEpoch]).toEqual(['Reconciling', 5, 5])
  const [member] = group.members
  expect(member!.targetAssignment).toEqual({
    topicPartitions: [{ topicId: EVENTS.id, topicName: 'events', partitions: [0, 1] }],
  })
  expect(member!.assignment).toEqual(member!.targetAssignment)
  expect([
    member!.instanceId,
    member!.rackId,
    member!.memberEpoch,
    member!.clientId,
    member!.subscribedTopicNames,
  ]).toEqual(['inst-1', 'rack-1', -2, 'golden-consumer', ['events']])
})

test('the restored share group matches the dump', () => {
  const core = loaded()
  const group = core.answer(describeShareGroup, { groupId: 'share-group' })
  expect([group.groupState, group.groupEpoch, group.assignmentEpoch, group.members]).toEqual(['Empty', 4, 3, []])
  const { partitions } = core.answer(keptShareState, { groupId: 'share-group' })
  expect(partitions.get(EVENTS.id)).toEqual([0, 1])
})

test('the restored streams group matches the dump, and a classic group can replace it while it is empty', () => {
  const core = loaded()
  const group = core.answer(describeStreamsGroup, { groupId: 'streams-app' })
  expect([group.errorCode, group.groupState, group.groupEpoch, group.assignmentEpoch, group.members]).toEqual([
    0,
    'Empty',
    4,
    3,
    [],
  ])
  expect(
    group.topology!.subtopologies!.map(({ subtopologyId, sourceTopics }) => [subtopologyId, sourceTopics]),
  ).toEqual([['0', ['events']]])
  const client = { apiVersion: 9, clientId: 'c', clientHost: '/127.0.0.1' }
  const request = {
    groupId: 'streams-app',
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    groupInstanceId: null,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
    reason: null,
  }
  core.takeEffects()
  core.run(joinGroup, { correlation: 1 as never, client, request, now: { wallMs: 0, monotonicMs: 0 } })
  const written = core
    .takeEffects()
    .flatMap((effect) =>
      effect.kind === 'append' && effect.append.payload.kind === 'records' ? effect.append.payload.records : [],
    )
  expect(written.map(({ key, value }) => [key.readInt16BE(0), value])).toEqual([
    [20, null],
    [23, null],
    [17, null],
  ])
})
