import type { ConsumerRecord } from '@kavka/client'
import { topicSource } from './topic-source.ts'

/** Copies at most `count` records of a range that ends at offset 6. */
async function copy(stored: string | null, from: string, start: number, count = Infinity) {
  const pass = topicSource({
    topic: 't',
    partitions: 1,
    registry: null,
    identity: '',
    from,
    ranges: [{ topic: 't', partition: 0, start, end: 6 }],
    scan: ([range]) => ({
      progress: { fraction: 0 },
      async *chunks() {
        for (let offset = range!.start; offset < range!.end; offset++)
          yield [{ partition: 0, offset } as ConsumerRecord]
      },
    }),
  }).open(stored, { startsOver: false, needsSchemas: false })
  const offsets: unknown[] = []
  for await (const [line] of pass.chunks) if (line!.kind === 'record' && offsets.push(line!.offset) === count) break
  return { offsets, progress: pass.progress() }
}

test.each([
  ['@-2h', [2, 3, 4, 5]],
  ['4', [4, 5]],
])('an interrupted copy from @-2h continues with --offset %s, which is now offset 4', async (from, offsets) => {
  const { progress } = await copy(null, '@-2h', 0, 2)
  expect(await copy(progress, from, 4)).toMatchObject({ offsets })
})
