/** A Kafka leader skips offsets, because of corruption or compaction. */
import { BrokerConnection } from '@kavka/client'
import { batchBaseOffset } from '@kavka/protocol'
import type { FetchResponse } from '@kavka/protocol'
import { changeReads } from '../kafka-leader.ts'
import { withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

afterEach(() => jest.restoreAllMocks())

/**
 * Makes the link take the source for Kafka, whose leader omits these offsets, and returns nothing at `emptyOffset`.
 * Returns a function that repairs it.
 */
function skipOffsets(source: LinkedCluster, offsets: readonly number[], emptyOffset = -1): () => void {
  return changeReads(source, (batches, startOffset) =>
    batches
      .filter((batch) => startOffset !== emptyOffset && !offsets.includes(batchBaseOffset(batch, 0)))
      // A segment ends before the first gap.
      .filter((batch) => startOffset >= offsets[0]! || batchBaseOffset(batch, 0) < offsets[0]!),
  )
}

const ONE_SEGMENT = { 'segment.bytes': '1048576', 'segment.ms': '86400000' }

test.each([0, 2])('a gap at offset %i stops the copy, and retry continues from an intact log', (offset) =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 5, ONE_SEGMENT)
    const repair = skipOffsets(source, [offset, offset + 1])
    await target.link('create', { from: source })
    const message = expect.stringContaining(`skips offsets ${offset} to ${offset + 1},`)
    expect(await target.untilStopped('orders')).toEqual({
      reason: 'gap',
      message,
      choices: ['retry', 'skip', 'recopy'],
    })
    expect(await target.consume('orders')).toHaveLength(offset)
    repair()
    await target.link('resolve', { choice: 'retry' })
    await target.untilEqual(source, 'orders')
  }),
)

test('skip accepts all gaps of the partition, and keeps the older records', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 5, ONE_SEGMENT)
    skipOffsets(source, [1, 3])
    await target.link('create', { from: source })
    await target.untilStopped('orders')
    await target.link('resolve', { choice: 'skip' })
    await target.untilCopied(source, 'orders')
    expect(await target.consume('orders')).toEqual([0, 2, 4])
  }))

test('a gap does not stop a copy that lacks the new cleanup policy of its source', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1, ONE_SEGMENT)
    await target.follow(source, 'orders')
    await target.link('pause')
    await source.produce('orders', 2)
    await source.configure('orders', { 'cleanup.policy': 'compact' })
    skipOffsets(source, [1])
    await target.link('resume')
    await target.untilCopied(source, 'orders')
    expect(await target.consume('orders')).toEqual([0, 2])
  }))

describe('a compacted topic whose leader returns nothing below its high watermark', () => {
  const COMPACTED = { ...ONE_SEGMENT, 'cleanup.policy': 'compact' }

  test('is promoted with empty offsets if it has no later records', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('orders', 4, COMPACTED)
      skipOffsets(source, [2, 3])
      await source.commit('billing', 'orders', 4)
      await target.link('create', { from: source })
      await target.untilCopied(source, 'orders')
      await target.restart('kill')
      expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal', records: 2, message: null }])
      const promotion = await target.link('promote')
      expect(promotion).toMatchObject({ obstacles: [], partitions: [{ cutOffset: 4, missingRecords: 0 }] })
      expect(await target.committed('billing', 'orders')).toBe(4)
    }))

  test('prevents a return only once its empty offsets have records', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('orders', 2, COMPACTED)
      await source.restart('clean')
      await source.produce('orders', 2)
      const repair = skipOffsets(source, [2, 3])
      await target.link('create', { from: source })
      await target.link('promote')
      const obstacles = async () => (await target.link('return', { topicPattern: 'orders' })).obstacles.join()
      expect(await obstacles()).not.toContain('reused their offsets')
      repair()
      expect(await obstacles()).toContain('reused their offsets')
    }))

  test('stops as different if the source later returns those records', () =>
    withTwoClusters({}, async (source, target) => {
      await source.createTopic('orders', COMPACTED)
      for (const key of 'abcd') await source.produce('orders', 1, { key })
      const repair = skipOffsets(source, [2, 3])
      await target.follow(source, 'orders')
      repair()
      await target.link('verify')
      expect((await target.untilStopped('orders')).reason).toBe('different')
      await target.link('resolve', { choice: 'recopy' })
      await target.untilEqual(source, 'orders')
    }))

  test('stops if a follower has those records', () =>
    withTwoClusters({ source: { nodeCount: 2 } }, async (source, target) => {
      await source.fill('orders', 4, COMPACTED, [1, 2])
      skipOffsets(source, [2, 3])
      await target.link('create', { from: source })
      expect((await target.untilStopped('orders')).message).toContain('at offset 2, although broker 2 has some')
    }))

  test('is copied if a slow read of another topic is the cause', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('archive', 1)
      await source.fill('orders', 4, COMPACTED)
      skipOffsets(source, [4])
      const archiveId = source.hosts.image.topics.byName.get('archive')!.id
      const { request } = BrokerConnection.prototype
      jest.spyOn(BrokerConnection.prototype, 'request').mockImplementation(async function (
        this: BrokerConnection,
        ...args
      ) {
        const response = await request.apply(this, args)
        if (args[0] !== 'Fetch') return response
        const { responses } = response as FetchResponse
        const slow = responses.findIndex(({ topicId }) => topicId === archiveId)
        const withheld = responses.map((topic, index) =>
          slow < 0 || index < slow
            ? topic
            : { ...topic, partitions: topic.partitions.map((one) => ({ ...one, records: null })) },
        )
        return { ...(response as FetchResponse), responses: withheld }
      })
      await target.link('create', { from: source })
      expect((await target.link('promote', { topics: ['orders'] })).obstacles).toEqual([])
      expect(await target.records('orders')).toEqual(await source.records('orders'))
    }))

  test('stops if it has later records', () =>
    withTwoClusters({}, async (source, target) => {
      await source.fill('orders', 5, COMPACTED)
      skipOffsets(source, [2], 2)
      await target.link('create', { from: source })
      const { reason, message } = await target.untilStopped('orders')
      expect([reason, message]).toEqual(['unreadable', expect.stringContaining('no records at offset 2,')])
    }))
})

describe('a gap in the first copy of a compacted topic', () => {
  /** The first fetch ends before the gap at offset 2. */
  function withGap(
    keys: string,
    scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
    nodeCount: 1 | 3 = 1,
  ) {
    return withTwoClusters({ target: { nodeCount } }, async (source, target) => {
      await source.createTopic('orders', { ...ONE_SEGMENT, 'cleanup.policy': 'compact' })
      for (const key of keys) await source.produce('orders', 1, { key })
      skipOffsets(source, [2])
      await target.follow(source, 'orders', { replicationFactor: nodeCount })
      await target.sleep(1_000)
      await scenario(source, target)
    })
  }

  describe('after the source has removed a copied record without a successor', () => {
    const DIFFERENT = expect.stringMatching(/orders-0.*Only this cluster has/)
    const obstacles = async (target: LinkedCluster) => (await target.link('promote')).obstacles

    function withDifference(
      scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
      nodeCount: 1 | 3 = 1,
    ) {
      return withGap(
        'abac',
        async (source, target) => {
          jest.restoreAllMocks()
          skipOffsets(source, [0, 2])
          expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'different' }])
          await scenario(source, target)
        },
        nodeCount,
      )
    }

    test('the copy stops, a promotion is rejected and a failover warns, also after a restart', () =>
      withDifference(async (_source, target) => {
        await target.restart('kill')
        expect(await target.untilStopped('orders')).toMatchObject({
          reason: 'different',
          choices: ['recopy', 'accept', 'retry'],
        })
        expect(await obstacles(target)).toEqual([DIFFERENT])
        expect((await target.link('failover')).warnings).toContainEqual(DIFFERENT)
      }))

    test('retry continues, and a later value of the key ends the difference', () =>
      withDifference(async (source, target) => {
        await source.produce('orders', 1, { key: 'a' })
        await target.link('resolve', { choice: 'retry' })
        await target.untilCopied(source, 'orders')
        expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal' }])
        expect(await obstacles(target)).toEqual([])
      }))

    test('only the choice accept allows the promotion of the same records', () =>
      withDifference(async (_source, target) => {
        for (const choice of ['skip', 'rewind'])
          await expect(target.link('resolve', { choice, topics: ['orders'] })).rejects.toThrow('No selected partition')
        expect((await target.link('resolve', { choice: 'accept' })).partitions).toMatchObject([{ reason: 'different' }])
        expect(await obstacles(target)).toEqual([])
        expect(await target.records('orders')).toHaveLength(3)
      }))

    test('an accepted difference is an obstacle to a return', () =>
      withDifference(async (_source, target) => {
        await target.link('resolve', { choice: 'accept' })
        await target.link('promote')
        jest.restoreAllMocks()
        const failed = [expect.stringContaining('failed a verification before')]
        expect((await target.link('return', { topicPattern: 'orders' })).obstacles).toEqual(failed)
      }))

    test('a recopy removes the difference', () =>
      withDifference(async (source, target) => {
        await target.link('resolve', { choice: 'recopy', topics: ['orders'] })
        await target.untilEqual(source, 'orders')
        expect(await obstacles(target)).toEqual([])
      }))
  })
})

test('a verification reports a marker that the copy has skipped, and one that cannot see it keeps that result', () =>
  withTwoClusters({}, async (source, target) => {
    await source.createTopic('orders', { ...ONE_SEGMENT, 'cleanup.policy': 'compact' })
    const end = await source.beginTransaction('orders', 'writer')
    await end(true)
    await source.produce('orders', 1, { key: 'later' })
    skipOffsets(source, [1])
    await target.follow(source, 'orders')
    expect((await target.link('verify')).partitions).toMatchObject([
      { verdict: 'different', message: 'The transaction at offset 0 has ended in the source, but not in the copy' },
    ])
    await target.link('pause')
    await source.produce('orders', 1, { key: 'uncopied' })
    await target.link('verify')
    expect((await target.untilStopped('orders')).message).toContain('The transaction at offset 0')
  }))
