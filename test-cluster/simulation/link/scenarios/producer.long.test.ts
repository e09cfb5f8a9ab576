/** Scripted scenarios of producers that keep their ID when they move from the source of a link. */
import { producersFromLeaders } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { withLinkedOrders, withTwoClusters } from '../linked-cluster.ts'

const REDIRECTED = { producerId: 0, producerEpoch: 0, baseSequence: 0 }

describe('after a cutover', () => {
  test.each([null, 'clean', 'power'] as const)(
    'a local producer can have the ID of a source producer (restart: %s)',
    (how) =>
      withLinkedOrders(0, async (source, target) => {
        const first = { ...(await target.initProducer(null)), baseSequence: 0 }
        await source.produce('orders', 1, { ...first, key: 'source' })
        await target.untilCopied(source, 'orders')
        await target.restart('clean')
        await target.link('failover')
        for (let attempt = 0; attempt < 2; attempt++) {
          if (how !== null) await target.restart(how)
          await target.produce('orders', 1, { ...first, key: 'local' })
          expect(await target.records('orders')).toMatchObject([{ key: 'source' }, { key: 'local' }])
        }
      }),
  )

  test('the producer IDs of two clusters differ before they are linked', () =>
    withTwoClusters({}, async (source, target) => {
      const [theirs, ours] = [await source.initProducer(null), await target.initProducer(null)]
      expect(Math.abs(theirs.producerId - ours.producerId)).toBeGreaterThan(1_000_000)
      expect(ours.producerId).toBeGreaterThan(1_000_000)
    }))

  test.each([null, 'power'] as const)(
    'a second producer with the same ID is not taken for a retry (restart: %s)',
    (how) =>
      withLinkedOrders(0, async (_source, target) => {
        await target.link('failover')
        await target.produce('orders', 1, { ...REDIRECTED, key: 'first' })
        if (how !== null) await target.restart(how)
        await expect(target.produce('orders', 1, { ...REDIRECTED, key: 'second' })).rejects.toThrow(
          'Two producers may have producer ID 0',
        )
        await target.produce('orders', 1, { ...REDIRECTED, key: 'first' })
        expect(await target.records('orders')).toMatchObject([{ key: 'first' }])
      }),
  )

  test('a topic that was never linked also tells two producers with the same ID apart', () =>
    withLinkedOrders(0, async (_source, target) => {
      await target.link('failover')
      await target.link('delete')
      await target.fill('jobs', 0)
      await target.produce('jobs', 1, { ...REDIRECTED, key: 'first' })
      await expect(target.produce('jobs', 1, { ...REDIRECTED, key: 'second' })).rejects.toThrow('producer ID 0')
      await target.produce('jobs', 1, { ...REDIRECTED, producerEpoch: 1, key: 'second' })
      expect(await target.records('jobs')).toMatchObject([{ key: 'first' }, { key: 'second' }])
    }))

  test('a batch is not taken for the retry of one that has left the log', () =>
    withLinkedOrders(0, async (_source, target) => {
      await target.link('failover')
      await target.produce('orders', 1, { ...REDIRECTED, key: 'first' })
      await target.produce('orders', 4)
      await target.trim('orders', 4)
      await target.sleep(5_000)
      await expect(target.produce('orders', 1, { ...REDIRECTED, key: 'second' })).rejects.toThrow('producer ID 0')
    }))

  test('a transactional producer gets a final error from a cluster that has had no transaction', () =>
    withLinkedOrders(0, async (source, target) => {
      const producer = { transactionalId: 'payments', ...(await source.initProducer('payments')) }
      await target.link('promote')
      const write = () => target.produce('orders', 1, { ...producer, baseSequence: 0, transactional: true })
      await write().catch(String)
      await target.sleep(5_000)
      await expect(write()).rejects.toThrow(`"errorCode":${ErrorCode.INVALID_PRODUCER_ID_MAPPING}`)
    }))
})

test('a redirected producer with an ID above 2^53 can be described', () =>
  withLinkedOrders(1, async (_, target) => {
    await target.link('promote')
    await target.produce('orders', 1, { producerId: 2 ** 62, producerEpoch: 0, baseSequence: 0 })
    const [described] = await producersFromLeaders(target.kafka, [{ topic: 'orders', partition: 0 }], {})
    expect(described!.value).toMatchObject([{ producerId: 2 ** 62 }])
  }))
