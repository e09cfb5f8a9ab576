/** The initial state of every cluster: three topics, some records, and a group with committed offsets. */
import {
  buildBatch,
  findCoordinatorRequestCodec,
  findCoordinatorResponseCodec,
  offsetCommitRequestCodec,
  offsetCommitResponseCodec,
  produceRequestCodec,
  produceResponseCodec,
} from '@kavka/protocol'
import type { BatchOptions, RecordToWrite, Uuid } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { RECORDS_BEFORE_START_MS } from '../comparable.ts'
import type { Setting } from '../case.ts'
import { MARKER } from '../side.ts'
import type { Side } from '../side.ts'

export const GROUP = 'readers'
const RECORDS = 10

export async function prepare(side: Side): Promise<void> {
  await side.createTopic({ name: 'orders', numPartitions: 3 })
  await side.createTopic({ name: MARKER })
  await side.createTopic({ name: 'empty', numPartitions: 1 })
  await side.createTopic({
    name: 'compacted',
    numPartitions: 1,
    configs: [{ name: 'cleanup.policy', value: 'compact' }],
  })
  for (let at = 0; at < RECORDS; at++) await write(side, 'orders', 0, [record(side, at)])
  await findGroup(side, GROUP)
  await eventually(
    async () => {
      const { topics } = await side.ask(offsetCommitRequestCodec, offsetCommitResponseCodec, 8, {
        groupId: GROUP,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [
          {
            name: 'orders',
            partitions: [
              { partitionIndex: 0, committedOffset: 4, committedLeaderEpoch: 0, committedMetadata: 'half way' },
            ],
          },
        ],
      })
      return topics[0]!.partitions[0]!.errorCode === 0
    },
    { what: 'an offset is committed' },
  )
}

/** Waits until a group has a coordinator. */
export async function findGroup(side: Side, groupId: string): Promise<void> {
  await eventually(
    async () => {
      const { errorCode } = await side.ask(findCoordinatorRequestCodec, findCoordinatorResponseCodec, 2, {
        key: groupId,
        keyType: 0,
      })
      return errorCode === 0
    },
    { what: `group ${groupId} has a coordinator` },
  )
}

/** Returns the setup record with index `at`, which also determines its timestamp. */
export function record(side: Side, at: number, content: Partial<RecordToWrite> = {}): RecordToWrite {
  return {
    timestamp: side.startedMs - RECORDS_BEFORE_START_MS + at * 1000,
    key: Buffer.from(`key ${at}`),
    value: Buffer.from(`value ${at}`),
    ...content,
  }
}

/** Writes a batch with acks=all; returns its first offset, or throws. */
export async function write(
  side: Side,
  topic: string,
  partition: number,
  records: readonly RecordToWrite[],
  options: BatchOptions = {},
): Promise<number> {
  const { responses } = await side.ask(produceRequestCodec, produceResponseCodec, 9, {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: topic, partitionData: [{ index: partition, records: buildBatch(records, options) }] }],
  })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  if (errorCode !== 0) throw new Error(`${topic}-${partition}: error ${errorCode}`)
  return baseOffset
}

/** Identifies a topic by name, or by ID from version `idsFrom` on. */
export function named(
  topic: string,
  { version, idOf }: Setting,
  idsFrom: number,
): { readonly name: string; readonly topic: string } | { readonly topicId: Uuid } {
  return version >= idsFrom ? { topicId: idOf(topic) } : { name: topic, topic }
}
