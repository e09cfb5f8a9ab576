import { fetchUntilEnds } from './read-positions.ts'

/** A read of a partition that ends at offset 5. Its fetches return no records. */
async function waitedMs(positionAt: (nowMs: number) => number | null): Promise<number> {
  let nowMs = 1_000
  const read = {
    position: () => positionAt(nowMs),
    fetch: (timeoutMs: number) => Promise.resolve(((nowMs += timeoutMs), false)),
  }
  const ends = [{ topic: 'orders', partition: 0, offset: 5 }]
  await fetchUntilEnds(read, { ends, startedMs: 0 }, { monotonicMs: () => nowMs })
  return nowMs
}

test('a read ends once it has skipped the aborted records, or has lost the partition', async () => {
  expect(await waitedMs(() => 5)).toBe(1_000)
  expect(await waitedMs((nowMs) => (nowMs < 2_000 ? 3 : 5))).toBe(2_000)
  expect(await waitedMs((nowMs) => (nowMs < 2_000 ? 3 : null))).toBe(2_000)
})

test('a read whose records never arrive fails instead of returning nothing', async () => {
  await expect(waitedMs(() => 3)).rejects.toMatchObject({
    errorCode: 50301,
    message: expect.stringContaining('orders-0 has unread records') as unknown,
  })
})
