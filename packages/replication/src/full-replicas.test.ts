import { ErrorCode } from '@kavka/protocol'
import { orders, produce, start, watch } from './testing/test-requests.ts'
import type { AppendRequest } from './api.ts'

const PADDING_BYTES = 10_000

async function cluster3(minInsyncReplicas = 2) {
  const manager = { reserveUnitBytes: 256 * 1024 }
  const started = await start({ brokers: 3, config: { minInsyncReplicas }, manager })
  const { scheduler, cluster, leader } = started
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 100) {
      await scheduler.advance(100)
      cluster.publish()
    }
  }
  const write = async (change: Partial<AppendRequest> = {}) => {
    const results = watch(leader.append(produce(change, 1, PADDING_BYTES)))
    await pass(100)
    return results.value![0]!
  }
  const fill = async (...ids: number[]): Promise<void> => {
    for (const id of ids) cluster.broker(id).disk.otherProgram.takeAll('bytes')
    await pass(1_500)
  }
  await write()
  return { ...started, pass, write, fill, isr: () => leader.partition(orders)!.isr.toSorted((a, b) => a - b) }
}

test('a full follower leaves the ISR without delaying writes, receives nothing, and returns when it has space', async () => {
  const { cluster, pass, write, fill, isr } = await cluster3()
  await fill(3)
  expect([(await write()).errorCode, isr(), cluster.log(3).logEndOffset]).toEqual([0, [1, 2], 1])
  cluster.broker(3).disk.otherProgram.returnAll()
  await pass(2_500)
  expect([isr(), cluster.log(3).logEndOffset]).toEqual([[1, 2, 3], 2])
})

test('full followers that min ISR needs stay in the ISR, and take records from coordinators only', async () => {
  const { cluster, leader, pass, write, fill, isr } = await cluster3()
  await fill(2, 3)
  expect(leader.partition(orders)!.spaceShortage).toMatch(/log directory of replica [23] is full/)
  for (const acks of [-1, 1] as const)
    expect(await write({ acks })).toMatchObject({
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      errorMessage: expect.stringMatching(/log directory of replica [23] is full/),
    })
  expect((await write({ origin: 'coordinator' })).errorCode).toBe(0)
  await pass(60_000)
  expect([isr().length >= 2, cluster.log(1).highWatermark]).toEqual([true, 2])
})

test('the records in flight are committed when all disks fill up at once', async () => {
  const { cluster, write, isr } = await cluster3()
  for (const { disk } of cluster.brokers) disk.otherProgram.takeAll('bytes')
  const codes: number[] = []
  for (let i = 0; i < 15; i++) codes.push((await write()).errorCode)
  const written = 1 + codes.filter((code) => code === 0).length
  expect([codes[0], codes.at(-1)]).toEqual([0, ErrorCode.KAFKA_STORAGE_ERROR])
  expect([isr().length >= 2, cluster.log(1).highWatermark, cluster.log(1).logEndOffset]).toEqual([
    true,
    written,
    written,
  ])
})

test('coordinators get a retriable error before they use up the reserve', async () => {
  const { cluster, write, fill } = await cluster3()
  await fill(1, 2, 3)
  let errorCode = 0
  while (errorCode === 0) ({ errorCode } = await write({ origin: 'coordinator' }))
  expect(errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
  expect(cluster.brokers.map(({ logs }) => logs.directories[0]!.state)).toEqual(['online', 'online', 'online'])
  expect(cluster.log(1).highWatermark).toBe(cluster.log(1).logEndOffset)
})

test('DeleteRecords reaches a full follower that is behind', async () => {
  const { cluster, leader, pass, write, fill } = await cluster3()
  await fill(3)
  await write()
  const deleted = watch(leader.deleteRecords([{ topicPartition: orders, offset: -1 }], 5_000))
  await pass(1_000)
  expect(deleted.value).toEqual([{ errorCode: 0, lowWatermark: 2 }])
  expect(cluster.log(3).sizeBytes).toBe(0)
})
