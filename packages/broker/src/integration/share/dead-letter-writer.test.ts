import { randomBytes } from 'node:crypto'
import { silentLogger } from '@kavka/kernel'
import { resourceKey } from '@kavka/controller'
import { buildBatch, ErrorCode, recordsOf } from '@kavka/protocol'
import type { LogRecord, NodeId, Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { topic } from '@kavka/coordinator/testing'
import { DeadLetterWriter } from '@kavka/coordinator'
import { imageOf } from '../../handlers/groups/testing/group-world.ts'

const [OLD, NEW, DEAD] = ['iJ0hhef6ROGLWYRK633lsg', '4DU8j8PfR-68nAgze_nQvg', 'HLhevujsR9mlAaOGr-wVyg'] as [
  Uuid,
  Uuid,
  Uuid,
]
const MAX_MESSAGE_BYTES = 10_000

/** One record per batch; null stands for a record that compaction has removed. */
function partitionOf(values: readonly (string | Buffer | null)[]) {
  const records = {
    startOffset: 0,
    readOrWait: async ({ startOffset }: { readonly startOffset: number }) => {
      const baseOffset = values.findIndex((value, index) => index >= startOffset && value !== null)
      const record = { timestamp: 0, key: null, value: Buffer.from(values[baseOffset]!), headers: [] }
      return { kind: 'read', records: [buildBatch([record], { baseOffset })], nextOffset: baseOffset + 1 }
    },
  }
  return { log: { logEndOffset: values.length }, records }
}

function queueWith(...values: readonly (string | Buffer | null)[]) {
  const group = new Map([['errors.deadletterqueue.topic.name', 'dlq']])
  const dlq = new Map([['errors.deadletterqueue.group.enable', 'true']])
  const configs = new Map([
    [resourceKey(32, 'g'), group],
    [resourceKey(2, 'dlq'), dlq],
  ])
  const image = { ...imageOf(topic('jobs', OLD, 1), topic('dlq', DEAD, 1)), configs }
  const scheduler = new VirtualScheduler()
  const state = {
    jobs: { topicId: OLD, ...partitionOf(values) },
    errorCode: ErrorCode.NONE as number,
    appended: () => {},
  }
  const stored: LogRecord[] = []
  const errors: string[] = []
  const errorOf = (batch: Buffer): number => {
    const read = recordsOf(batch, 0)
    if (state.errorCode !== ErrorCode.NONE || !read.ok) return state.errorCode
    if (batch.length > MAX_MESSAGE_BYTES) return ErrorCode.MESSAGE_TOO_LARGE
    if (dlq.has('cleanup.policy') && read.value.some(({ key }) => key === null)) return ErrorCode.INVALID_RECORD
    stored.push(...read.value)
    state.appended()
    return ErrorCode.NONE
  }
  const replicas = {
    partition: () => state.jobs,
    append: async ({ entries }: { readonly entries: readonly { readonly records: Buffer }[] }) => [
      { errorCode: errorOf(entries[0]!.records) },
    ],
  }
  const writer = new DeadLetterWriter({
    nodeId: 1 as NodeId,
    brokers: { request: async () => null },
    replicas: replicas as never,
    scheduler,
    image: () => image,
    logger: {
      warn: silentLogger.warn.bind(silentLogger),
      error: (_: object, message: string) => errors.push(message),
    } as never,
    defaults: () => ({
      errorsDeadletterqueueTopicNamePrefix: 'dlq',
      errorsDeadletterqueueAutoCreateTopicsEnable: false,
      logCleanupPolicy: ['delete'],
      authorizerClassName: '',
      superUsers: [],
      allowEveryoneIfNoAclFound: false,
      socketRequestMaxBytes: 1_000_000,
    }),
    createTopic: async () => {},
  })
  const range = { firstOffset: 0, lastOffset: values.length - 1, deliveryCount: 1, reason: 'rejected' } as const
  const copyAll = () => writer.copy({ groupId: 'g', topicId: OLD, partition: 0 }, [range], () => true)
  const headers = (name: string) =>
    stored.map((one) => one.headers.find(({ key }) => key === `__dlq.errors.${name}`)?.value?.toString())
  return {
    scheduler,
    group,
    dlq,
    state,
    stored,
    errors,
    writer,
    copyAll,
    headers,
    values: () => stored.map(({ value }) => value?.toString() ?? null),
  }
}

test('a copy never comes from a new topic with the same name', async () => {
  const { state, copyAll, values } = queueWith('old 0', 'old 1')
  state.appended = () => {
    state.jobs = { topicId: NEW, ...partitionOf(['new 0', 'new 1']) }
  }
  expect([await copyAll(), values()]).toEqual([false, ['old 0']])
})

test('an oversized record is compressed or replaced by a reference, and the others are copied', async () => {
  const compressible = 'x'.repeat(10 * MAX_MESSAGE_BYTES)
  const { copyAll, values, headers } = queueWith('a', compressible, randomBytes(2 * MAX_MESSAGE_BYTES), 'b')
  expect([await copyAll(), values()]).toEqual([true, ['a', compressible, null, 'b']])
  expect(headers('copy.omitted')).toEqual([undefined, undefined, 'MESSAGE_TOO_LARGE', undefined])
})

test('references are split into batches that the DLQ topic accepts', async () => {
  const { group, copyAll, headers } = queueWith(...Array.from({ length: 1_200 }, () => 'job'))
  group.set('errors.deadletterqueue.copy.record.enable', 'false')
  expect([await copyAll(), headers('offset')]).toEqual([
    true,
    Array.from({ length: 1_200 }, (_, index) => String(index)),
  ])
})

test('a record that compaction or retention has removed gets a reference', async () => {
  const { state, copyAll, values, headers } = queueWith('expired', 'a', null, 'b')
  state.jobs.records.startOffset = 1
  expect([await copyAll(), values(), headers('offset')]).toEqual([true, [null, 'a', null, 'b'], ['0', '1', '2', '3']])
})

test('a compacted DLQ topic gets a unique key and no tombstone for every record', async () => {
  const { dlq, stored, copyAll, values, headers } = queueWith('a', null, 'b')
  dlq.set('cleanup.policy', 'compact')
  expect([await copyAll(), values(), headers('placeholders')]).toEqual([
    true,
    ['a', '', 'b'],
    ['key', 'key,value', 'key'],
  ])
  expect(new Set(stored.map(({ key }) => String(key))).size).toBe(3)
})

test('a DLQ topic that cannot be written is reported and retried until it can', async () => {
  const { scheduler, dlq, state, errors, writer, copyAll, values } = queueWith('a')
  dlq.clear()
  const copied = copyAll()
  await scheduler.advance(10_000)
  expect(writer.blocked.reasonsByPartition().get('jobs-0')).toEqual([
    expect.stringContaining('errors.deadletterqueue.group.enable'),
  ])
  dlq.set('errors.deadletterqueue.group.enable', 'true')
  state.errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED
  await scheduler.advance(10_000)
  expect(errors).toEqual([
    expect.stringContaining('group.enable'),
    expect.stringContaining('TOPIC_AUTHORIZATION_FAILED'),
  ])
  state.errorCode = ErrorCode.NONE
  await scheduler.advance(1_000)
  expect([await copied, values(), writer.blocked.all()]).toEqual([true, ['a'], []])
})

test('removing the DLQ topic from the group lets blocked records be archived', async () => {
  const { scheduler, group, dlq, copyAll, values } = queueWith('a')
  dlq.clear()
  const copied = copyAll()
  await scheduler.advance(1_000)
  group.clear()
  await scheduler.advance(1_000)
  expect([await copied, values()]).toEqual([true, []])
})
