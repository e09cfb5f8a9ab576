/** Corrupts real logs on in-memory disks. */
import { batchesIn, buildBatch, offset } from '@kavka/protocol'
import { TOPIC } from '../testing/simulation/model-controller.ts'
import { storageCluster } from '../testing/storage-cluster.ts'

const orders = { topic: TOPIC, partition: 0 }
const SEGMENT = `/data/${TOPIC}-0/00000000000000000000.log`
const VALUES = ['value-0', 'value-1', 'value-2', 'value-3', 'value-4']

async function start(brokerCount: number) {
  const cluster = await storageCluster({ brokers: brokerCount, manager: { tailCacheBytesMax: 0 } })
  const { scheduler, brokers, disks, controller, publish } = cluster
  for (const value of VALUES) {
    const records = buildBatch([{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from(value) }])
    const entries = [{ topicPartition: orders, topicId: null, records }]
    void brokers[0]!.manager.append({ acks: -1, timeoutMs: 1000, origin: 'client', entries })
    await scheduler.advance(20)
  }
  const logOf = (id: number) => brokers[id - 1]!.manager.partition(orders)!.log
  return {
    ...cluster,
    logOf,
    /** One changed byte in so small a batch would be corrected. */
    flip: (id: number, value: string): void =>
      disks[id - 1]!.corrupt(SEGMENT, disks[id - 1]!.peek(SEGMENT).indexOf(value), Buffer.from('XX')),
    isr: () => [...controller.image.topics.byName.get(TOPIC)!.partitions[0]!.isr].toSorted((a, b) => a - b),
    settle: async (): Promise<void> => {
      for (let round = 0; round < 20; round++) await publish(500)
    },
    /** Returns the values that are readable from the start of the log. */
    read: async (id: number): Promise<string[]> => {
      const log = logOf(id)
      const values: string[] = []
      for (let at = 0; at < log.logEndOffset; at++) {
        const request = { startOffset: offset(at), endOffsetMax: log.logEndOffset, bytesMax: 1 }
        const read = await log.read({ ...request, minimum: 'at-least-one-batch' })
        if (read.kind !== 'read') break
        const bytes = Buffer.concat(read.records)
        expect([...batchesIn(bytes)]).toHaveLength(1)
        values.push(...VALUES.filter((value) => bytes.includes(value)))
      }
      return values
    },
    setAside: () => disks.map((disk) => disk.list('/data').filter((name) => name.endsWith('-aside')).length),
  }
}

test('three replicas that are corrupt in different places lose no record', async () => {
  const { flip, read, settle, isr, setAside } = await start(3)
  for (const id of [1, 2, 3]) flip(id, VALUES[id]!)
  expect(await read(1)).toEqual(['value-0'])
  await settle()
  for (const id of [1, 2, 3]) expect(await read(id)).toEqual(VALUES)
  // The last member of the ISR has rewritten its segment, and keeps the original.
  expect([isr(), setAside().toSorted((a, b) => a - b)]).toEqual([
    [1, 2, 3],
    [0, 0, 1],
  ])
})

test('a batch that is corrupt on every replica is skipped, and the leader keeps its bytes', async () => {
  const { flip, read, settle, isr, setAside } = await start(2)
  for (const id of [1, 2]) flip(id, 'value-2')
  await read(1)
  await settle()
  for (const id of [1, 2]) expect(await read(id)).toEqual(VALUES.toSpliced(2, 1))
  expect([isr(), setAside()]).toEqual([
    [1, 2],
    [0, 1],
  ])
})

test.each([
  [[1, 2, 3], [1], [1]],
  [[1], [1, 2, 3], [1]],
  [[1], [2], []],
  [[2], [1], []],
])('zeroed batches %j and %j of two replicas lose only %j', async (first, second, lost) => {
  const { disks, read, settle } = await start(2)
  const batchBytes = disks[0]!.peek(SEGMENT).length / VALUES.length
  for (const [replica, batches] of [first, second].entries())
    for (const index of batches) disks[replica]!.corrupt(SEGMENT, index * batchBytes, Buffer.alloc(batchBytes))
  await read(1)
  await settle()
  for (const id of [1, 2]) expect(await read(id)).toEqual(VALUES.filter((_, index) => !lost.includes(index)))
})

test('a leader skips no offset while another replica is offline', async () => {
  const { flip, read, settle, controller, brokers, publish, logOf } = await start(2)
  controller.fence(brokers[1]!.id)
  await publish()
  flip(1, 'value-2')
  await read(1)
  await settle()
  expect([await read(1), logOf(1).corruption?.offset]).toEqual([['value-0', 'value-1'], 2])
  controller.unfence(brokers[1]!.id)
  await settle()
  expect(await read(1)).toEqual(VALUES)
})

test('a corrupt follower sets its log aside if an unclean leader lacks its committed records', async () => {
  const { flip, read, settle, controller, brokers, logOf, setAside } = await start(2)
  const [one, two] = brokers
  controller.moveLeader(0, two!.id)
  two!.publish(controller.image)
  logOf(2).truncateTo(offset(2))
  controller.fence(one!.id)
  controller.unfence(one!.id)
  flip(1, 'value-0')
  await read(1)
  await settle()
  expect([await read(1), setAside()[0]]).toEqual([['value-0', 'value-1'], 1])
})
