import { emptyImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { NO_LINEAGE_RULES } from '../feature-ports.ts'
import type { LineageRules } from '../feature-ports.ts'
import { encodeBatch } from '../testing/simulation/model-batch.ts'
import { TOPIC } from '../testing/simulation/model-controller.ts'
import { TestCluster } from '../testing/simulation/test-cluster.ts'
import { fetchOf } from '../testing/test-requests.ts'

describe('a topic of many partitions', () => {
  const last = { topic: TOPIC, partition: 99 }

  test('is created over several ticks, and a partition that is still queued returns a retriable error', async () => {
    const scheduler = new VirtualScheduler()
    const cluster = await TestCluster.open({ brokers: 2, partitions: 100 }, { scheduler })
    const { manager } = cluster.broker(1)
    cluster.publish()
    expect([...manager.partitions()]).toHaveLength(8)
    const entries = [{ topicPartition: last, topicId: null, records: encodeBatch(1, 1) }]
    const append = () => manager.append({ acks: -1, timeoutMs: 1000, origin: 'client', entries })
    expect(await append()).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
    await scheduler.advance(50)
    expect([...manager.partitions()]).toHaveLength(100)
    const answer = append()
    await scheduler.advance(50)
    expect(await answer).toMatchObject([{ errorCode: 0, baseOffset: 0 }])
    expect(cluster.log(2, 99).highWatermark).toBe(1)
  })

  test("a follower whose replica exists before the leader's starts replicating once the leader is ready", async () => {
    const scheduler = new VirtualScheduler()
    const cluster = await TestCluster.open({ brokers: 2, partitions: 100 }, { scheduler })
    cluster.publish(cluster.controller.image, [cluster.broker(2).id])
    await scheduler.advance(20)
    cluster.publish(cluster.controller.image, [cluster.broker(1).id])
    const entries = [{ topicPartition: last, topicId: null, records: encodeBatch(1, 1) }]
    await scheduler.advance(20)
    const answer = cluster.broker(1).manager.append({ acks: -1, timeoutMs: 1000, origin: 'client', entries })
    await scheduler.advance(50)
    expect(await answer).toMatchObject([{ errorCode: 0 }])
  })

  test('skips partitions that are deleted while queued', async () => {
    const scheduler = new VirtualScheduler()
    const cluster = await TestCluster.open({ brokers: 2, partitions: 100 }, { scheduler })
    cluster.publish()
    const { image } = cluster.controller
    const { id, manager, logs } = cluster.broker(1)
    cluster.publish({ ...image, offset: image.offset + 1, topics: emptyImage.topics }, [id])
    await scheduler.advance(50)
    expect([...manager.partitions()]).toEqual([])
    expect(logs.get(last)).toBeNull()
  })

  test('uses the latest metadata for partitions that change while queued', async () => {
    const scheduler = new VirtualScheduler()
    const cluster = await TestCluster.open({ brokers: 2, partitions: 100 }, { scheduler })
    cluster.publish()
    const [one, two] = cluster.brokers
    cluster.controller.fence(one!.id)
    cluster.publish()
    await scheduler.advance(50)
    expect([...two!.manager.partitions()].map(({ role }) => role)).toEqual(Array.from({ length: 100 }, () => 'leader'))
  })
})

describe('a rewind of many partitions', () => {
  /** Broker 2 takes over five partitions, and must rewind each of them first. */
  async function rewinding() {
    const scheduler = new VirtualScheduler()
    const pending = new Set<number>()
    const lineageRules: LineageRules = {
      ...NO_LINEAGE_RULES,
      mustRewind: ({ topicPartition: { partition } }) => pending.has(partition),
      prepareLog: ({ topicPartition: { partition } }, { kind }) => {
        if (kind === 'new-epoch') pending.delete(partition)
      },
    }
    const cluster = await TestCluster.open({ brokers: 2, partitions: 5, lineageRules }, { scheduler })
    cluster.publish()
    await scheduler.advance(50)
    for (let partition = 0; partition < 5; partition++) pending.add(partition)
    cluster.controller.fence(cluster.broker(1).id)
    const roles = (id: number): string[] => Array.from(cluster.broker(id).manager.partitions(), ({ role }) => role)
    const publish = (id: number): void => cluster.publish(cluster.controller.image, [cluster.broker(id).id])
    return { scheduler, cluster, pending, roles, publish }
  }

  test('takes one tick for each, and no replica leads before its rewind', async () => {
    const { scheduler, pending, roles, publish } = await rewinding()
    publish(2)
    expect([[...pending], roles(2)]).toEqual([
      [1, 2, 3, 4],
      ['leader', 'follower', 'follower', 'follower', 'follower'],
    ])
    await scheduler.advance(5)
    expect([[...pending], roles(2)]).toEqual([[], Array.from({ length: 5 }, () => 'leader')])
  })

  test('ends the leadership of the queued replicas immediately', async () => {
    const { scheduler, cluster, pending, roles, publish } = await rewinding()
    const entries = [{ topicPartition: { topic: TOPIC, partition: 4 }, topicId: null, records: encodeBatch(1, 1) }]
    const answer = cluster.broker(1).manager.append({ acks: -1, timeoutMs: 1000, origin: 'client', entries })
    publish(1)
    expect([pending.size, roles(1).includes('leader')]).toEqual([4, false])
    await scheduler.advance(5)
    expect(await answer).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
  })

  test.each([1, 2])('serves no reads on broker %i until the rewind, even without a leader epoch', async (id) => {
    const { scheduler, cluster, publish } = await rewinding()
    const { manager } = cluster.broker(id)
    const fetch = () => manager.fetch(fetchOf({}, { topicPartition: { topic: TOPIC, partition: 4 } }))
    publish(id)
    expect(await fetch()).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
    await scheduler.advance(5)
    expect(await fetch()).toMatchObject([{ errorCode: ErrorCode.NONE }])
  })

  test('skips the partitions that are deleted while queued', async () => {
    const { scheduler, cluster, pending, roles, publish } = await rewinding()
    publish(2)
    const { image } = cluster.controller
    cluster.publish({ ...image, offset: image.offset + 1, topics: emptyImage.topics }, [cluster.broker(2).id])
    await scheduler.advance(5)
    expect([pending.size, roles(2)]).toEqual([4, []])
  })
})
