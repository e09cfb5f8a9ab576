/** Tests member and leader changes that happen during a read or a state write. */
import { resourceKey } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import { ConnectionEnd } from '@kavka/network'
import { AcknowledgeType } from '@kavka/coordinator'
import { FETCH, KEY, LOCK_MS, OTHER_KEY, shareBroker, topicWith } from '../../testing/share-broker.ts'

test('a member that joins while the last member leaves keeps its acquired records', async () => {
  const { scheduler, reads, consumption, join } = await shareBroker()
  const ann = join('ann')
  consumption.partitions.find(KEY)
  await scheduler.advance(10)
  consumption.sessions.close(ann, 'request')
  consumption.partitions.leaveGroup('g', () => consumption.sessions.hasGroup('g'))
  join('eve')
  const fetched = consumption.fetch({ ...FETCH, memberId: 'eve' })
  reads.shift()!()
  await scheduler.advance(10)
  expect((await fetched)[0]!.acquired).toEqual([{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }])
  const accepted = consumption.acknowledge('eve', KEY, [
    { firstOffset: 0, lastOffset: 0, types: [AcknowledgeType.accept] },
  ])
  await scheduler.advance(10)
  expect((await accepted).errorCode).toBe(ErrorCode.NONE)
})

test('a partition that finishes loading after its last member left is unloaded, so that offsets can be altered', async () => {
  const { scheduler, consumption, join } = await shareBroker()
  const ann = join('ann')
  consumption.partitions.find(KEY)
  const left = consumption.close(ann, 'disconnect')
  await scheduler.advance(10)
  await left
  expect([...consumption.partitions.all()]).toEqual([])
})

test('a leader that is replaced during a disk read delivers no records', async () => {
  const { scheduler, reads, view, consumption, join } = await shareBroker()
  join('ann')
  const fetched = consumption.fetch({ ...FETCH, memberId: 'ann' })
  await scheduler.advance(10)
  Object.assign(view, { role: 'follower', leaderEpoch: 2 })
  reads.shift()!()
  await scheduler.advance(10)
  expect(await fetched).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, acquired: [] }])
})

test('a member that leaves before its response is sent does not reload the partition', async () => {
  const { scheduler, reads, consumption, join } = await shareBroker()
  const ann = join('ann')
  const fetching = consumption.fetch({ ...FETCH, memberId: 'ann' })
  await scheduler.advance(10)
  reads.shift()!()
  await scheduler.advance(10)
  const fetched = await fetching
  void consumption.close(ann, 'disconnect')
  await scheduler.advance(10)
  expect(consumption.stillHeld('ann', fetched)).toMatchObject([{ acquired: [] }])
  await scheduler.advance(10)
  expect([...consumption.partitions.all()]).toEqual([])
})

test.each([1, 2])(
  'a member that leaves during a disk read does not reload the partition (bytesMin %i)',
  async (bytesMin) => {
    const { scheduler, reads, consumption, join } = await shareBroker()
    const ann = join('ann')
    const fetched = consumption.fetch({ ...FETCH, memberId: 'ann', bytesMin })
    await scheduler.advance(10)
    const left = consumption.close(ann, 'disconnect')
    await scheduler.advance(10)
    await left
    reads.shift()!()
    await scheduler.advance(10)
    expect([await fetched, [...consumption.partitions.all()], reads]).toEqual([[], [], []])
  },
)

test('the state is reloaded if the group was deleted while a member was consuming', async () => {
  const { scheduler, store, reads, consumption, join } = await shareBroker()
  join('ann')
  const fetched = consumption.fetch({ ...FETCH, memberId: 'ann' })
  await scheduler.advance(10)
  reads.shift()!()
  await fetched
  store.writeError = ErrorCode.INVALID_REQUEST
  const accepted = consumption.acknowledge('ann', KEY, [
    { firstOffset: 0, lastOffset: 0, types: [AcknowledgeType.accept] },
  ])
  await scheduler.advance(10)
  expect((await accepted).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR)
  expect(consumption.partitions.find(KEY).kind).toBe('loading')
})

test('a record whose lock expires during the read of another partition is not delivered', async () => {
  const { scheduler, reads, consumption, join } = await shareBroker()
  join('ann')
  const fetched = consumption.fetch({ ...FETCH, memberId: 'ann', partitions: [KEY, OTHER_KEY] })
  await scheduler.advance(10)
  reads.shift()!()
  await scheduler.advance(LOCK_MS)
  reads.shift()!()
  await scheduler.advance(10)
  expect((await fetched).map(({ acquired }) => acquired.length)).toEqual([0, 1])
})

test("delayed records are delivered immediately once the topic's delay is disabled", async () => {
  const { scheduler, reads, consumption, configs, join } = await shareBroker()
  join('ann')
  const fetch = async () => {
    const fetched = consumption.fetch({ ...FETCH, memberId: 'ann' })
    await scheduler.advance(10)
    reads.shift()?.()
    await scheduler.advance(FETCH.waitMsMax)
    return (await fetched).flatMap(({ acquired }) => acquired)
  }
  const topic = resourceKey(2, 't')
  configs.set(topic, new Map([['kavka.delivery.delay.ms', String(1_000 * 365 * 24 * 3_600_000)]]))
  expect(await fetch()).toEqual([])
  configs.set(topic, new Map([['kavka.delivery.delay.ms', '-1']]))
  expect(await fetch()).toEqual([{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }])
})

test('a member that disconnects before its first fetch starts acquires no records', async () => {
  const { scheduler, reads, begin } = await shareBroker()
  const connectionEnd = new ConnectionEnd()
  connectionEnd.happened()
  void begin(connectionEnd)
  await scheduler.advance(10)
  expect(reads).toEqual([])
})

test("a new session cancels the pending fetch of the member's lost connection", async () => {
  const { scheduler, consumption, view, begin } = await shareBroker()
  view.highWatermark = 0
  void begin(new ConnectionEnd())
  await scheduler.advance(10)
  void begin(new ConnectionEnd())
  await scheduler.advance(10)
  expect(consumption.fetches.purgatory.size).toBe(1)
})

test('records acquired by a canceled fetch are released immediately and do not count as delivered', async () => {
  const { scheduler, reads, consumption, defaults, join, take } = await shareBroker({ hasBrokerDeliveryLimit: true })
  defaults.groupShareDeliveryCountLimit = 1
  join('ann')
  const lost = consumption.fetch({ ...FETCH, memberId: 'ann', partitions: [KEY, OTHER_KEY] })
  await scheduler.advance(10)
  reads.shift()!()
  await scheduler.advance(10)
  consumption.fetches.cancel('g', 'ann')
  reads.shift()!()
  await scheduler.advance(10)
  expect(await lost).toEqual([])
  expect(await take('ann')).toEqual([{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }])
})

test('altered offsets apply to the next member immediately, even if a stale session is still open', async () => {
  const { scheduler, store, reads, consumption, join, take, begin } = await shareBroker()
  join('ann')
  await take('ann')
  const accepted = consumption.acknowledge('ann', KEY, [
    { firstOffset: 0, lastOffset: 0, types: [AcknowledgeType.accept] },
  ])
  await scheduler.advance(10)
  expect((await accepted).errorCode).toBe(ErrorCode.NONE)
  store.alter(KEY, 0)
  const answer = begin(new ConnectionEnd(), 'eve')
  await scheduler.advance(10)
  reads.shift()?.()
  await scheduler.advance(FETCH.waitMsMax)
  expect((await answer).responses[0]!.partitions[0]!.acquiredRecords).toMatchObject([
    { firstOffset: 0, lastOffset: 0, deliveryCount: 1 },
  ])
})

test('a busy partition does not starve the others when the member acknowledges between fetches', async () => {
  const { scheduler, reads, consumption, ask } = await shareBroker()
  const served: number[] = []
  for (let epoch = 0; epoch < 6; epoch += 2) {
    const answer = ask({ shareSessionEpoch: epoch, maxRecords: 1, topics: epoch === 0 ? topicWith(0, 1) : [] })
    await scheduler.advance(10)
    reads.shift()!()
    await scheduler.advance(10)
    const partitions = (await answer).responses.flatMap((topic) => topic.partitions)
    served.push(
      ...partitions.flatMap(({ partitionIndex, acquiredRecords }) =>
        (acquiredRecords ?? []).length > 0 ? [partitionIndex] : [],
      ),
    )
    consumption.sessions.acknowledge({ groupId: 'g', memberId: 'ann', epoch: epoch + 1 })
    for (const key of [KEY, OTHER_KEY]) void consumption.release('ann', key)
    await scheduler.advance(10)
  }
  expect(served).toEqual([0, 1, 0])
})

test('a leaving member releases records only in partitions where it acquired some', async () => {
  const { scheduler, consumption, join, take } = await shareBroker()
  const ann = join('ann')
  consumption.partitions.find(OTHER_KEY)
  await take('ann')
  const released: number[] = []
  for (const partition of consumption.partitions.all()) {
    const release = partition.release.bind(partition)
    partition.release = (memberId) => {
      released.push(partition.key.partition)
      return release(memberId)
    }
  }
  void consumption.close(ann, 'disconnect')
  await scheduler.advance(10)
  expect(released).toEqual([0])
})
