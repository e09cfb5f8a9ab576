import { ErrorCode } from '@kavka/protocol'
import type { TrashedTopicSummary, Uuid } from '@kavka/protocol'
import { addPartitionsChange } from './add-partitions.ts'
import { createTopicsChange } from './create-topics.ts'
import { deleteTopicsChange } from './delete-topics.ts'
import { restoreTopicChange } from './restore-topic.ts'
import { batchesOf, NOT_VALIDATED } from './topic-batches.ts'
import { NO_READERS } from './topic-readers.ts'

const topicId = 'id' as Uuid

test.each([
  ['many topics', Array.from({ length: 120 }, () => 1), [50, 50, 20]],
  ['many partitions', [300, 200, 1, 9_000, 1], [2, 1, 1, 1]],
  ['no topics', [], []],
])('splits %s into batches', (_, partitions, sizes) => {
  expect(batchesOf(partitions, (count) => count).map(({ length }) => length)).toEqual(sizes)
})

test.each([
  [{}, ['creates'], ['TOPIC_ALREADY_EXISTS']],
  [{ ifNotExists: true }, ['creates'], []],
  [{ continueOnError: true }, ['creates', 'affects'], []],
])('creating a new and an existing topic with %j', (options, kinds, codes) => {
  const topics = [{ name: 'new', configs: { 'retention.ms': '3d' } }, { name: 'old' }]
  const rejected = [{ name: 'old', errorCode: ErrorCode.TOPIC_ALREADY_EXISTS, errorMessage: null }]
  const { effects, refusals, steps } = createTopicsChange.plan({ topics, ...options }, { rejected, unknown: [] })
  expect([effects.map(({ kind }) => kind), refusals.map(({ code }) => code)]).toEqual([kinds, codes])
  expect(steps[0]!.configs).toEqual({ 'retention.ms': '259200000' })
})

test('refuses new names that collide', () => {
  const { refusals } = createTopicsChange.plan({ topics: [{ name: 'a.b' }, { name: 'a_b' }] }, NOT_VALIDATED)
  expect(refusals).toMatchObject([{ code: 'INVALID_TOPIC_EXCEPTION' }])
})

test.each([
  [3, 6, /About 50% of the keys[^]*totals \(streams application[^]*must be reset/],
  [3, 4, /About 75% of the keys/],
  [3, 3, /^$/],
  [3, 2, /^Topic orders has 3 partitions and cannot have 2/],
])('going from %d to %d partitions', (from, count, text) => {
  const readers = { readers: [{ topic: 'orders', group: 'totals', type: 'streams', lag: 0 }], unknown: [] }
  const evidence = { targets: [], expansions: [{ name: 'orders', from, count }], readers, validation: NOT_VALIDATED }
  const { effects, refusals } = addPartitionsChange.plan({ topics: [] }, evidence)
  expect([...effects, ...refusals].map((one) => one.text).join('\n')).toMatch(text)
})

test.each([
  ['orders', 86_400_000, [5, 7], 'Moves topic orders with 12 records to the trash. It can be restored for 24 h'],
  ['orders', 0, [5, null], 'Erases topic orders with at least 5 records for good. The trash is not enabled.'],
  ['orders', null, [null], 'Deletes topic orders with an unknown number of records.'],
  ['orders', 1, Array.from({ length: 10_001 }, () => 0), 'more than 10000 partitions'],
  ['__consumer_offsets', 1, [1], 'for good. The trash does not keep internal topics.'],
])('deleting %s with a trash retention of %s, case %#', (name, trashRetentionMs, sizes, text) => {
  const counts = sizes.map((records, partition) => ({ topic: name, partition, records, older: 0 }))
  const evidence = {
    topics: [{ name, topicId }],
    trashRetentionMs,
    counts,
    readers: NO_READERS,
    isRestoreLoading: false,
  }
  const { effects, unknown } = deleteTopicsChange.plan({ topics: [name] }, evidence)
  expect(effects[0]!.text).toContain(text)
  expect(unknown.length > 0).toBe(sizes.some((size) => size === null))
})

test.each([
  [1_000, 1, 'deletes'],
  [1_001, 1, 'erases'],
  [6, 9_000, 'erases'],
])('deleting %d topics with %d partitions each %s them', (length, partitions, kind) => {
  const topics = Array.from({ length }, (_, index) => ({ name: `t${index}`, topicId }))
  const counts = topics.flatMap(({ name: topic }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition, records: 1, older: 0 })),
  )
  const evidence = { topics, trashRetentionMs: 1, counts, readers: NO_READERS, isRestoreLoading: false }
  expect(deleteTopicsChange.plan({ topics: [] }, evidence).effects[0]).toMatchObject({ kind })
})

test.each([
  [0, false, false, ['creates']],
  [1, false, false, ['creates', 'affects']],
  [1, true, false, ['creates', 'erases']],
  [1, true, true, ['TOPIC_ALREADY_EXISTS']],
])('restoring %d incomplete partitions; loss allowed: %s; name taken: %s', (count, allowDataLoss, isNameTaken, all) => {
  const topic = { name: 'orders', topicId, deletedAtMs: 0, incompletePartitionCount: count, problem: null }
  const evidence = { trashed: topic as TrashedTopicSummary, isNameTaken }
  const { effects, refusals } = restoreTopicChange.plan({ topic: { id: topicId }, allowDataLoss, waitMs: 0 }, evidence)
  expect([...effects.map(({ kind }) => kind), ...refusals.map(({ code }) => code)]).toEqual(all)
})
