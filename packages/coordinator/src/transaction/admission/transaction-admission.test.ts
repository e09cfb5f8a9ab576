import { ErrorCode } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import type { PartitionVerifier } from './partition-verifier.ts'
import { TransactionAdmission } from './transaction-admission.ts'
import type { TransactionalWrite } from './transaction-admission.ts'

const write: TransactionalWrite = {
  transactionalId: 'tx',
  producerId: 7,
  producerEpoch: 1,
  topicPartition: { topic: 't', partition: 0 },
  intent: 'add',
  firstSequence: 0,
}

/** The previous transaction ends after `endsAfterMs`. Each verification takes half a millisecond. */
async function enter(endsAfterMs: number) {
  const scheduler = new VirtualScheduler()
  const startedMs = scheduler.monotonicMs()
  const passedMs = (): number => scheduler.monotonicMs() - startedMs
  let asked = 0
  const questions = {
    ask: () =>
      new Promise<number>((resolve) => {
        asked++
        scheduler.after(0.5, () =>
          resolve(passedMs() < endsAfterMs ? ErrorCode.CONCURRENT_TRANSACTIONS : ErrorCode.NONE),
        )
      }),
  } as unknown as PartitionVerifier
  const replicas = {
    partition: () => ({
      role: 'leader',
      leaderEpoch: 0,
      log: { hasOpenTransaction: () => false, knowsProducer: () => false },
    }),
  } as unknown as ReplicaManager
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    { questions, replicas, scheduler },
  )
  let answer: { readonly errorCode: number; readonly atMs: number } | null = null
  admission.enter('connection', write.topicPartition, write, (errorCode) => {
    answer = { errorCode, atMs: passedMs() }
  })
  await scheduler.advance(1_000)
  return { ...answer!, asked }
}

test.each([1, 3, 10, 40])(
  'the next transaction begins soon after the last one has ended (%s ms)',
  async (endsAfterMs) => {
    const { errorCode, atMs, asked } = await enter(endsAfterMs)
    expect(errorCode).toBe(ErrorCode.NONE)
    expect(atMs).toBeLessThanOrEqual(Math.min(2 * endsAfterMs + 3, endsAfterMs + 21))
    expect(asked).toBeLessThan(9)
  },
)

test('the client gets CONCURRENT_TRANSACTIONS if the previous transaction does not end', async () => {
  const { errorCode, atMs } = await enter(Infinity)
  expect(errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
  expect(atMs).toBeGreaterThanOrEqual(100)
  expect(atMs).toBeLessThan(122)
})

test('writes behind a waiting one on the same connection and partition keep their order, and others proceed', async () => {
  const scheduler = new VirtualScheduler()
  const questions = {
    ask: () => new Promise<number>((resolve) => void scheduler.after(50, () => resolve(ErrorCode.NONE))),
  } as unknown as PartitionVerifier
  const replicas = {
    partition: () => ({
      role: 'leader',
      leaderEpoch: 0,
      log: { hasOpenTransaction: () => false, knowsProducer: () => false },
    }),
  } as unknown as ReplicaManager
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    { questions, replicas, scheduler },
  )
  const appended: string[] = []
  const enter = (name: string, connection: string, partition: number, entering: TransactionalWrite | null): void => {
    admission.enter(connection, { topic: 't', partition }, entering, () => void appended.push(name))
  }
  enter('waits', 'one', 0, write)
  enter('behind it', 'one', 0, null)
  enter('last', 'one', 0, write)
  enter('another partition', 'one', 1, null)
  enter('another connection', 'two', 0, null)
  expect(appended).toEqual(['another partition', 'another connection'])
  expect(admission.isIdle).toBe(false)
  await scheduler.advance(200)
  expect(appended.slice(2)).toEqual(['waits', 'behind it', 'last'])
  expect(admission.isIdle).toBe(true)
})

/**
 * The coordinator first confirms the partition, and `meanwhile` runs before that response arrives. Later checks fail.
 */
async function answeredAfter(meanwhile: (admission: TransactionAdmission, partition: { leaderEpoch: number }) => void) {
  const scheduler = new VirtualScheduler()
  const asked: ((errorCode: number) => void)[] = []
  const questions = {
    ask: () => new Promise<number>((resolve) => void asked.push(resolve)),
  } as unknown as PartitionVerifier
  const partition = {
    role: 'leader',
    leaderEpoch: 0,
    log: { hasOpenTransaction: () => false, knowsProducer: () => false },
  }
  const replicas = { partition: () => partition } as unknown as ReplicaManager
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    { questions, replicas, scheduler },
  )
  const answers: number[] = []
  admission.enter(
    'connection',
    write.topicPartition,
    { ...write, intent: 'verify' },
    (errorCode) => void answers.push(errorCode),
  )
  await scheduler.advance(1)
  meanwhile(admission, partition)
  asked[0]!(ErrorCode.NONE)
  await scheduler.advance(1)
  asked[1]?.(ErrorCode.TRANSACTION_ABORTABLE)
  await scheduler.advance(1)
  return answers
}

test('a verification is repeated if it raced with a marker of the producer or a leader change', async () => {
  const { topicPartition, producerId } = write
  expect(await answeredAfter((admission) => admission.markerWritten(topicPartition, producerId + 1))).toEqual([
    ErrorCode.NONE,
  ])
  expect(await answeredAfter((admission) => admission.markerWritten(topicPartition, producerId))).toEqual([
    ErrorCode.TRANSACTION_ABORTABLE,
  ])
  expect(
    await answeredAfter((_admission, partition) => {
      partition.leaderEpoch++
    }),
  ).toEqual([ErrorCode.TRANSACTION_ABORTABLE])
})

test('no marker is appended between a verification and the records that it admits', async () => {
  for (let steps = 0; steps < 20; steps++) {
    const events: string[] = []
    let isOver = false
    const questions = {
      ask: async () => (isOver ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.NONE),
    } as unknown as PartitionVerifier
    const replicas = {
      partition: () => ({
        role: 'leader',
        leaderEpoch: 0,
        log: { hasOpenTransaction: () => false, knowsProducer: () => false },
      }),
    } as unknown as ReplicaManager
    const scheduler = new VirtualScheduler()
    const admission = new TransactionAdmission(
      { verifies: () => true, retryMs: 20, retryMsMax: 100 },
      { questions, replicas, scheduler },
    )
    admission.enter('connection', write.topicPartition, { ...write, intent: 'verify' }, (errorCode) => {
      events.push(errorCode === ErrorCode.NONE ? 'records' : 'refused')
    })
    for (let step = 0; step < 40; step++) {
      if (step === steps) {
        isOver = true
        admission.markerWritten(write.topicPartition, write.producerId)
        events.push('marker')
      }
      await Promise.resolve()
    }
    expect([
      ['records', 'marker'],
      ['marker', 'refused'],
    ]).toContainEqual(events)
  }
})

test('no batch overtakes one that the coordinator or the partition rejected', async () => {
  const scheduler = new VirtualScheduler()
  const coordinator: number[] = [ErrorCode.NETWORK_EXCEPTION]
  const questions = { ask: async () => coordinator.shift() ?? ErrorCode.NONE } as unknown as PartitionVerifier
  let isOpen = false
  let inSync = 2
  const replicas = {
    partition: () => ({
      role: 'leader',
      leaderEpoch: 0,
      log: { hasOpenTransaction: () => isOpen, knowsProducer: () => false },
    }),
  } as unknown as ReplicaManager
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    { questions, replicas, scheduler },
  )
  const append = (errorCode: number): number => {
    if (errorCode !== ErrorCode.NONE) return errorCode
    isOpen = inSync > 1
    return isOpen ? ErrorCode.NONE : ErrorCode.NOT_ENOUGH_REPLICAS
  }
  /** Sends the batches in a new transaction. */
  const send = async (
    batches: readonly Partial<TransactionalWrite>[],
    afterEach = (): void => {},
  ): Promise<readonly number[]> => {
    isOpen = false
    const answers: number[] = []
    for (const batch of batches) {
      admission.enter('connection', write.topicPartition, { ...write, intent: 'verify', ...batch }, (errorCode) => {
        answers.push(append(errorCode))
        afterEach()
      })
    }
    await scheduler.advance(1)
    return answers
  }
  const [first, second] = [{ firstSequence: 0 }, { firstSequence: 10 }]
  expect(await send([first, second])).toEqual([ErrorCode.NETWORK_EXCEPTION, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER])
  expect(await send([second])).toEqual([ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER])
  expect(await send([first, second])).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  expect(await send([{ firstSequence: 20 }])).toEqual([ErrorCode.NONE])
  inSync = 1
  expect(await send([first, second], () => (inSync = 2))).toEqual([
    ErrorCode.NOT_ENOUGH_REPLICAS,
    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ])
  expect(await send([first, second])).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  coordinator.push(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
  expect(await send([first, { ...second, producerEpoch: 2 }])).toEqual([
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.NONE,
  ])
  coordinator.push(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
  await send([first])
  await scheduler.advance(10_000)
  expect(await send([second])).toEqual([ErrorCode.NONE])
})

test('a late duplicate of an old batch does not block later batches of its producer', async () => {
  const scheduler = new VirtualScheduler()
  const coordinator: number[] = [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]
  const questions = { ask: async () => coordinator.shift() ?? ErrorCode.NONE } as unknown as PartitionVerifier
  const replicas = {
    partition: () => ({
      role: 'leader',
      leaderEpoch: 0,
      log: { hasOpenTransaction: () => false, knowsProducer: () => true },
    }),
  } as unknown as ReplicaManager
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    { questions, replicas, scheduler },
  )
  const answers: number[] = []
  for (const firstSequence of [0, 3]) {
    admission.enter(
      'connection',
      write.topicPartition,
      { ...write, intent: 'verify', firstSequence },
      (errorCode) => void answers.push(errorCode),
    )
    await scheduler.advance(1)
  }
  expect(answers).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NONE])
})

test('slow appends that one response admits are spread over ticks, and are verified again after a marker', async () => {
  const scheduler = new VirtualScheduler()
  const appended: number[] = []
  jest.spyOn(scheduler, 'monotonicMs').mockImplementation(() => appended.length / 2)
  const ask = jest.fn(() => Promise.resolve(ErrorCode.NONE))
  const view = { role: 'leader', leaderEpoch: 0, log: { hasOpenTransaction: () => false, knowsProducer: () => true } }
  const admission = new TransactionAdmission(
    { verifies: () => true, retryMs: 20, retryMsMax: 100 },
    {
      questions: { ask } as unknown as PartitionVerifier,
      replicas: { partition: () => view } as unknown as ReplicaManager,
      scheduler,
    },
  )
  for (let partition = 0; partition < 500; partition++) {
    const topicPartition = { topic: 't', partition }
    admission.enter('connection', topicPartition, { ...write, topicPartition }, () => void appended.push(partition))
  }
  await new Promise((resolve) => setImmediate(resolve))
  expect(appended).toHaveLength(20)
  admission.markerWritten({ topic: 't', partition: 499 }, write.producerId)
  await scheduler.advance(0)
  expect([new Set(appended).size, appended.length, ask.mock.calls.length]).toEqual([500, 500, 501])
})
