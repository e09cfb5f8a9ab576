/** Tests that archived records, and only those, get a dead-letter record while leaders and members change. */
import { resourceKey } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import { DLQ_WRITE_MS, LOCK_MS, shareBroker } from '../../testing/share-broker.ts'

const ONCE = [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }]

/** Creates a broker that dead-letters a record after `deliveryCountMax` deliveries. */
async function withDeadLetters(deliveryCountMax: number) {
  const broker = await shareBroker()
  broker.letters.areWanted = true
  broker.defaults.groupShareDeliveryCountLimit = deliveryCountMax
  return broker
}

test('a record that always crashes the only member is archived, even if the group is empty during the DLQ write', async () => {
  const { scheduler, consumption, letters, join, take } = await withDeadLetters(2)
  const counts: number[] = []
  for (let life = 0; life < 4; life++) {
    const member = join(`life ${life}`)
    counts.push(...(await take(member.memberId)).map(({ deliveryCount }) => deliveryCount))
    const left = consumption.close(member, 'disconnect')
    await scheduler.advance(10)
    await left
    await scheduler.advance(DLQ_WRITE_MS * 2)
  }
  expect([counts, letters.offsets]).toEqual([[1, 2], [0]])
})

test('a former leader does not dead-letter a record whose lock expires, because the new leader may still deliver it', async () => {
  const { scheduler, letters, join, take, become } = await withDeadLetters(1)
  join('ann')
  expect(await take('ann')).toEqual(ONCE)
  become({ role: 'follower', leaderEpoch: 2 })
  await scheduler.advance(LOCK_MS + DLQ_WRITE_MS)
  expect(letters.offsets).toEqual([])
})

test('a replaced leader with stale metadata does not dead-letter a record', async () => {
  const { scheduler, store, letters, join, take } = await withDeadLetters(1)
  join('ann')
  expect(await take('ann')).toEqual(ONCE)
  store.writeError = ErrorCode.FENCED_LEADER_EPOCH
  await scheduler.advance(LOCK_MS + DLQ_WRITE_MS)
  expect(letters.offsets).toEqual([])
})

test('the DLQ write waits for a share coordinator failover', async () => {
  const { scheduler, store, letters, join, take } = await withDeadLetters(1)
  join('ann')
  expect(await take('ann')).toEqual(ONCE)
  store.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
  await scheduler.advance(LOCK_MS + DLQ_WRITE_MS)
  expect(letters.offsets).toEqual([])
  store.writeError = ErrorCode.NONE
  await scheduler.advance(2_000)
  expect(letters.offsets).toEqual([0])
})

test('without a DLQ or a limit, a record that crashes the only member is redelivered after growing backoffs', async () => {
  const { scheduler, consumption, join, take } = await shareBroker()
  const deliveredMs: number[] = []
  for (let life = 0; life < 100; life++) {
    const member = join(`life ${life}`)
    for (const { deliveryCount } of await take(member.memberId))
      deliveredMs[deliveryCount - 1] = scheduler.monotonicMs()
    const left = consumption.close(member, 'disconnect')
    await scheduler.advance(10)
    await left
  }
  const gapsSec = deliveredMs.slice(1).map((atMs, index) => Math.floor((atMs - deliveredMs[index]!) / 1_000))
  expect(gapsSec.slice(4, 9).map((gap, index) => gap >= [2, 4, 8, 16, 30][index]!)).toEqual(Array(5).fill(true))
  expect(Math.max(...gapsSec)).toBeLessThan(35)
})

test.each(['broker', 'group'])('an explicit delivery limit of the %s archives a record without a DLQ', async (of) => {
  const { scheduler, configs, join, take } = await shareBroker({ hasBrokerDeliveryLimit: of === 'broker' })
  if (of === 'group') configs.set(resourceKey(32, 'g'), new Map([['share.delivery.count.limit', '5']]))
  join('ann')
  const counts: number[] = []
  for (let round = 0; round < 8; round++) {
    counts.push(...(await take('ann')).map(({ deliveryCount }) => deliveryCount))
    await scheduler.advance(LOCK_MS)
  }
  expect(counts).toEqual([1, 2, 3, 4, 5])
})

test('a record that waits for its DLQ write is redelivered if the DLQ is removed', async () => {
  const { scheduler, store, letters, join, take } = await withDeadLetters(1)
  join('ann')
  expect(await take('ann')).toEqual(ONCE)
  store.writeError = ErrorCode.COORDINATOR_NOT_AVAILABLE
  await scheduler.advance(LOCK_MS)
  letters.areWanted = false
  store.writeError = ErrorCode.NONE
  await scheduler.advance(2_000)
  expect(await take('ann')).toMatchObject([{ deliveryCount: 2 }])
})
