/** A coordinator that was replaced without knowing it must not respond from stale state. */
import { silentLogger } from '@kavka/kernel'
import { buildBatch, ErrorCode, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { ScriptedReplicas } from '../runtime/testing/scripted-replicas.ts'
import { imageWith } from '../group/testing/topics-image.ts'
import type { ProducerIds } from './producer-ids.ts'
import { PartitionVerifier } from './admission/partition-verifier.ts'
import { noPartitions } from './core/transaction.ts'
import type { Transaction } from './core/transaction.ts'
import { transactionRecord } from './core/transaction-records.ts'
import { MarkerSender } from './markers/marker-sender.ts'
import { LogBackedTransactionCoordinator } from './transaction-coordinator.ts'

const nodeId = 1 as NodeId
const PRODUCER = { transactionalId: 'tx', producerId: 7, producerEpoch: 1 }
const known = imageWith({ [TRANSACTION_STATE_TOPIC]: 1 })
const image = () => known

async function coordinatorOf(transaction: Pick<Transaction, 'state' | 'partitions'>) {
  const scheduler = new VirtualScheduler()
  const replicas = new ScriptedReplicas(TRANSACTION_STATE_TOPIC)
  const broker = { isCurrent: true }
  const markers = new MarkerSender({
    metadata: { catchUp: async () => 'behind' },
    scheduler,
    logger: silentLogger,
    image,
    channel: { writeMarkers: async () => null },
  })
  const coordinator = new LogBackedTransactionCoordinator(
    {
      transactionStateLogNumPartitions: 1,
      transactionStateLogLoadBufferSize: 1_000_000,
      transactionMaxTimeoutMs: 900_000,
      transactionalIdExpirationMs: 900_000,
      transactionalIdsMax: 1_000,
    },
    {
      replicas: replicas.asReplicaManager,
      scheduler,
      logger: silentLogger,
      producerIds: {} as ProducerIds,
      markers,
      image,
      isCurrentBroker: () => broker.isCurrent,
    },
  )
  const stored: Transaction = {
    ...PRODUCER,
    ...transaction,
    topicIds: new Map(),
    previousProducerId: 7,
    lastProducerEpoch: -1,
    nextProducerId: -1,
    timeoutMs: 60_000,
    startedWallMs: scheduler.wallMs(),
    updatedWallMs: scheduler.wallMs(),
    clientVersion: 1,
  }
  replicas.place(buildBatch([{ timestamp: 1, ...transactionRecord(stored, 2) }]))
  replicas.highWatermark = replicas.logEndOffset
  replicas.elect(0, 5)
  await scheduler.advance(10)
  return { scheduler, replicas, broker, coordinator }
}

type World = Awaited<ReturnType<typeof coordinatorOf>>

/**
 * Returns the results for three cases: the lease is valid, the replicas confirm the leadership, and the coordinator has
 * been replaced.
 */
async function answersOf(
  { scheduler, replicas, broker }: World,
  ask: () => Promise<number>,
): Promise<readonly (number | null)[]> {
  const answers: (number | null)[] = []
  for (const [isCurrent, next] of [
    [true, 'hold'],
    [false, 'commit'],
    [false, 'hold'],
  ] as const) {
    broker.isCurrent = isCurrent
    replicas.next = next
    const index = answers.push(null) - 1
    void ask().then((errorCode) => (answers[index] = errorCode))
    await scheduler.advance(6_000)
  }
  return answers
}

const EXPECTED = [ErrorCode.NONE, ErrorCode.NONE, ErrorCode.COORDINATOR_NOT_AVAILABLE]

test('a replaced coordinator does not confirm a commit, which may be of the previous transaction', async () => {
  const world = await coordinatorOf({ state: 'CompleteCommit', partitions: noPartitions })
  const end = async () =>
    (await world.coordinator.endTransaction({ ...PRODUCER, outcome: 'commit', clientVersion: 1 })).errorCode
  expect(await answersOf(world, end)).toEqual(EXPECTED)
  world.coordinator.stop()
})

test.each([
  { producerEpoch: 1, errorCode: ErrorCode.INVALID_TXN_STATE },
  { producerEpoch: 3, errorCode: ErrorCode.PRODUCER_FENCED },
])('a replaced coordinator does not fail a commit that its successor may accept (%j)', async (commit) => {
  const world = await coordinatorOf({ state: 'CompleteAbort', partitions: noPartitions })
  const { producerEpoch, errorCode } = commit
  const input = { ...PRODUCER, producerEpoch, outcome: 'commit', clientVersion: 2 } as const
  const end = async () => (await world.coordinator.endTransaction(input)).errorCode
  expect(await answersOf(world, end)).toEqual([errorCode, errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE])
  world.coordinator.stop()
})

test('a replaced coordinator does not verify a partition, whose transaction may have ended', async () => {
  const world = await coordinatorOf({ state: 'Ongoing', partitions: new Map([['a', new Set([0])]]) })
  const { coordinator, scheduler } = world
  const questions = new PartitionVerifier({
    nodeId,
    brokers: { request: async () => null },
    coordinator,
    image,
    scheduler,
  })
  expect(
    await answersOf(world, () => questions.ask({ producer: PRODUCER, topic: 'a', partition: 0, intent: 'verify' })),
  ).toEqual(EXPECTED)
  world.coordinator.stop()
})
