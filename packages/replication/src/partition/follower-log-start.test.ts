/** A follower whose log start offset is above the leader's. */
import { buildBatch } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import { TOPIC } from '../testing/simulation/model-controller.ts'
import { storageCluster } from '../testing/storage-cluster.ts'
import type { SimulatedBroker } from '../testing/simulation/simulated-broker.ts'

const orders = { topic: TOPIC, partition: 0 }

async function cluster() {
  const started = await storageCluster({ brokers: 2 })
  const [one, two] = [started.brokers[0]!, started.brokers[1]!]
  const produce = async ({ manager }: SimulatedBroker, count: number): Promise<void> => {
    for (let at = 0; at < count; at++) {
      const records = buildBatch([{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from('v') }])
      const entries = [{ topicPartition: orders, topicId: null, records }]
      void manager.append({ acks: 1, timeoutMs: 1000, origin: 'client', entries })
    }
    await started.scheduler.advance(50)
  }
  const setAside = (): string[] => started.disks[0]!.list('/data').filter((name) => name.endsWith('-aside'))
  return { ...started, one, two, produce, setAside, log: one.logs.get(orders)! }
}

test.each([0, 5])('after an unclean election of a replica with %i records, it copies the whole log', async (shared) => {
  const { controller, streams, publish, produce, one, two, log, setAside } = await cluster()
  await produce(one, shared)
  streams.cut(one.id, two.id)
  controller.fence(two.id)
  await publish()
  await produce(one, 10 - shared)
  log.advanceLogStartOffset(9 as Offset)
  void log.syncLogStartOffset()
  controller.unfence(two.id)
  controller.electUnclean(0, two.id)
  await publish()
  await produce(two, 20)
  const startsInIsr: number[] = []
  controller.onChange = () => startsInIsr.push(log.logStartOffset)
  streams.heal()
  await publish(2000)
  expect(controller.partition(0).isr).toContain(one.id)
  expect(startsInIsr).toEqual([0])
  expect(log.logEndOffset).toBe(shared + 20)
  expect(setAside()).toHaveLength(1)
})

test.each([
  ['an ISR member', true, 7],
  ['an ISR member without records', true, 10],
  ['a returning replica with the same history', false, 7],
])('%s keeps its log if the new leader has deleted less', async (_, isInIsr, start) => {
  const { controller, streams, publish, produce, one, two, log, setAside } = await cluster()
  await produce(one, 10)
  streams.cut(one.id, two.id)
  log.advanceLogStartOffset(start as Offset)
  // A restart drops the leader epochs of an empty log.
  log.truncateTo(log.logEndOffset)
  void log.syncLogStartOffset()
  await publish()
  if (isInIsr) controller.moveLeader(0, two.id)
  else controller.fence(one.id)
  controller.unfence(one.id)
  streams.heal()
  await publish(2000)
  await produce(two, 1)
  expect(controller.partition(0).isr).toContain(one.id)
  expect([log.logStartOffset, log.logEndOffset, setAside()]).toEqual([start, 11, []])
})
