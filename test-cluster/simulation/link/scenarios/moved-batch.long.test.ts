/** A corrupt base offset on a Kafka leader moves a copied batch to the end of the copy. */
import { batchBaseOffset, batchCrc, batchLeaderEpoch, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import { changeReads } from '../kafka-leader.ts'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'

afterEach(() => jest.restoreAllMocks())

const END = 4

test.each<[string, { offset: number; pauses?: true; hasTail?: true; fillsResponse?: true }]>([
  ['the last batch of a segment, during a pause', { offset: 3, pauses: true }],
  ['the last batch of a segment, during the copy', { offset: 3 }],
  ['an earlier batch, which a truncated one follows', { offset: 2, hasTail: true }],
  ['an earlier batch, which fills the response', { offset: 2, fillsResponse: true }],
])('the copy stops at %s, and retry continues from an intact log', (_, { offset, pauses, hasTail, fillsResponse }) =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', END)
    const seen = new Map<number, Buffer>()
    let corrupt: Buffer[] | null = null
    const repair = changeReads(source, (batches, startOffset) => {
      for (const batch of batches) seen.set(batchBaseOffset(batch, 0), Buffer.from(batch))
      return corrupt !== null && batches.length > 0 && startOffset >= offset && startOffset <= END ? corrupt : batches
    })
    await target.follow(source, 'orders', fillsResponse ? { throttle: 4_096 } : {})
    if (pauses) await target.link('pause')
    await target.sleep(SYNC_MS)
    const moved = seen.get(offset)!
    setBaseOffsetAndLeaderEpoch(moved, 0, END, batchLeaderEpoch(moved, 0))
    corrupt = hasTail ? [moved, seen.get(offset + 1)!.subarray(0, 20)] : [moved]
    await source.produce('orders', 1)
    if (pauses) await target.link('resume')
    const message = expect.stringContaining('skips offset 3,')
    expect(await target.untilStopped('orders')).toMatchObject({ reason: 'gap', message })
    expect(await target.consume('orders')).toHaveLength(END)
    repair()
    await target.link('resolve', { choice: 'retry' })
    await target.untilEqual(source, 'orders')
  }),
)

test('equal batches are copied, also if each one ends a segment', () =>
  withTwoClusters({}, async (source, target) => {
    const record = { key: 'same', timestamp: Math.floor(source.client.process.wallMs()) }
    await source.createTopic('orders', {})
    for (let count = 0; count < END; count++) await source.produce('orders', 1, record)
    const checksums = new Set<number>()
    changeReads(source, (batches) => {
      for (const batch of batches) checksums.add(batchCrc(batch, 0))
      return batches.slice(0, 1)
    })
    await target.follow(source, 'orders')
    expect([checksums.size, await target.consume('orders')]).toEqual([1, [0, 1, 2, 3]])
  }))
