/** Cases that read records and offsets from a mix of open, committed and aborted transactions. */
import {
  addOffsetsToTxnRequestCodec,
  addOffsetsToTxnResponseCodec,
  addPartitionsToTxnRequestCodec,
  addPartitionsToTxnResponseCodec,
  buildBatch,
  endTxnRequestCodec,
  endTxnResponseCodec,
  fetchRequestCodec,
  listOffsetsRequestCodec,
  offsetFetchRequestCodec,
  produceRequestCodec,
  produceResponseCodec,
  txnOffsetCommitRequestCodec,
  txnOffsetCommitResponseCodec,
} from '@kavka/protocol'
import type { BatchOptions, Encodable, OffsetFetchRequest, ProduceRequest } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { casesOf, scenario } from '../case.ts'
import type { Setting } from '../case.ts'
import type { Side } from '../side.ts'
import { findGroup, named, record, write } from './prepared.ts'
import { initialized, producer, settledState } from './transactional-producer.ts'
import type { TransactionalProducer } from './transactional-producer.ts'

const LEDGER = 'ledger'
/** A group with a pending offset in a transaction that stays open. */
const PENDING_GROUP = 'payers'
/** The maximum transaction timeout, which outlasts any run. */
const OPEN_MS = 900_000

/** A committed transaction, an aborted one, and one that stays open, with plain records between them. */
export async function writeLedger(side: Side): Promise<void> {
  await side.createTopic({ name: LEDGER, numPartitions: 1 })
  await findGroup(side, PENDING_GROUP)
  for (const committed of [true, false]) {
    const one = await initialized(side, `ledger ${committed}`)
    await add(side, one, LEDGER)
    await writeIn(side, one, 2)
    await side.ask(endTxnRequestCodec, endTxnResponseCodec, 3, { ...one, committed })
    await settledState({ side } as Setting, one)
    await write(side, LEDGER, 0, [record(side, 5)])
  }
  const open = await initialized(side, 'ledger open', OPEN_MS)
  await add(side, open, LEDGER)
  await writeIn(side, open, 1)
  await write(side, LEDGER, 0, [record(side, 6)])
  await commitPending(side, open)
}

export async function add(
  side: Side,
  { transactionalId, producerId, producerEpoch }: TransactionalProducer,
  topic: string,
): Promise<void> {
  await eventually(
    async () => {
      const { resultsByTopicV3AndBelow: results } = await side.ask(
        addPartitionsToTxnRequestCodec,
        addPartitionsToTxnResponseCodec,
        3,
        {
          v3AndBelowTransactionalId: transactionalId,
          v3AndBelowProducerId: producerId,
          v3AndBelowProducerEpoch: producerEpoch,
          v3AndBelowTopics: [{ name: topic, partitions: [0] }],
        },
      )
      return results[0]!.resultsByPartition[0]!.partitionErrorCode === 0
    },
    { what: `${topic} is in the transaction` },
  )
}

export async function writeIn(side: Side, one: TransactionalProducer, count: number, topic = LEDGER): Promise<void> {
  const records = buildBatch(
    Array.from({ length: count }, (_, at) => record(side, at)),
    batchOf(one),
  )
  const { responses } = await side.ask(produceRequestCodec, produceResponseCodec, 9, {
    transactionalId: one.transactionalId,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
  })
  const { errorCode } = responses[0]!.partitionResponses[0]!
  if (errorCode !== 0) throw new Error(`Produce within a transaction: error ${errorCode}`)
}

async function commitPending(side: Side, one: TransactionalProducer): Promise<void> {
  await side.ask(addOffsetsToTxnRequestCodec, addOffsetsToTxnResponseCodec, 3, { ...one, groupId: PENDING_GROUP })
  await side.ask(txnOffsetCommitRequestCodec, txnOffsetCommitResponseCodec, 3, {
    ...one,
    groupId: PENDING_GROUP,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }] }],
  })
}

function batchOf({ producerId, producerEpoch }: TransactionalProducer, more: BatchOptions = {}): BatchOptions {
  return { producerId, producerEpoch, baseSequence: 0, transactional: true, ...more }
}

interface Writing {
  readonly one: TransactionalProducer
  readonly topic: string
}

const IDS_FROM = { produce: 13, fetch: 13, offsetFetch: 10 } as const

/**
 * Writes one record from a new producer to a new topic. If `joins` is true, the partition is first added to the
 * transaction.
 */
const writing = (joins: boolean, batch: BatchOptions = {}, more: Encodable<ProduceRequest> = {}) =>
  scenario<ProduceRequest, Writing>({
    before: async (setting) => {
      const topic = setting.fresh('written')
      await setting.side.createTopic({ name: topic, numPartitions: 1 })
      const one = await producer(setting)
      if (joins) await add(setting.side, one, topic)
      return { one, topic }
    },
    request: (setting, { one, topic }) => ({
      transactionalId: one.transactionalId,
      acks: -1,
      timeoutMs: 5000,
      ...more,
      topicData: [
        {
          ...named(topic, setting, IDS_FROM.produce),
          partitionData: [{ index: 0, records: buildBatch([record(setting.side, 1)], { ...batchOf(one), ...batch }) }],
        },
      ],
    }),
    after: (setting, { one }) => settledState(setting, one),
  })

export const transactionalProduceCases = casesOf(produceRequestCodec, {
  'in a transaction: a partition that was added': writing(true),
  'in a transaction: a partition that was not added': writing(false),
  'in a transaction: an epoch to come': writing(true, { producerEpoch: 5 }),
  'in a transaction: a producer id of nobody': writing(true, { producerId: 987_654 }),
  'in a transaction: a sequence that begins in the middle': writing(true, { baseSequence: 3 }),
  'in a transaction: an unknown transactional id': writing(true, {}, { transactionalId: 'nobody' }),
  'in a transaction: no transactional id': writing(true, {}, { transactionalId: null }),
  'in a transaction: a plain batch': writing(true, { transactional: false }),
})

const fetching = (fetchOffset: number, isolationLevel: number) => (setting: Setting) => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 10_000_000,
  sessionId: 0,
  sessionEpoch: -1,
  isolationLevel,
  topics: [
    {
      ...named(LEDGER, setting, IDS_FROM.fetch),
      partitions: [{ partition: 0, fetchOffset, currentLeaderEpoch: -1, partitionMaxBytes: 1_000_000 }],
    },
  ],
})

/**
 * Offsets 0 to 2 were committed, and offsets 4 to 6 were aborted. Offset 8 is in an open transaction. Non-transactional
 * records are at offsets 3, 7 and 9.
 */
export const transactionalFetchCases = casesOf(fetchRequestCodec, {
  'in a transaction: what is committed': fetching(0, 1),
  'in a transaction: all that there is': fetching(0, 0),
  'in a transaction: from the middle of an aborted one': fetching(5, 1),
  'in a transaction: behind an aborted one': fetching(7, 1),
  'in a transaction: where one is open': fetching(8, 1),
  'in a transaction: behind an open one': fetching(9, 1),
})

const LATEST = -1
const ending = (isolationLevel: number, timestamp: number) => ({
  replicaId: -1,
  isolationLevel,
  topics: [{ name: LEDGER, partitions: [{ partitionIndex: 0, timestamp }] }],
})

export const transactionalListOffsetsCases = casesOf(listOffsetsRequestCodec, {
  'in a transaction: the end of what is committed': ending(1, LATEST),
  'in a transaction: the end of all': ending(0, LATEST),
})

const offsets =
  (requireStable: boolean) =>
  (setting: Setting): Encodable<OffsetFetchRequest> => {
    const topics = [{ ...named('orders', setting, IDS_FROM.offsetFetch), partitionIndexes: [0, 1] }]
    const groups = { groups: [{ groupId: PENDING_GROUP, topics }] }
    const one = { groupId: PENDING_GROUP, topics: topics as OffsetFetchRequest['topics'] }
    return { ...(setting.version < 8 ? one : groups), ...(requireStable ? { requireStable } : {}) }
  }

export const transactionalOffsetFetchCases = casesOf(offsetFetchRequestCodec, {
  'in a transaction: a pending offset': offsets(false),
  'in a transaction: a pending offset, for who wants a stable one': offsets(true),
})
