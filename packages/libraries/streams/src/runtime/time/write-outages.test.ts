import { type WriteProgress, WriteOutages } from './write-outages.ts'

const HEALTHY = { leaderEpoch: 0, replicas: [1, 2], isr: [1, 2], highWatermark: 0, logEndOffset: 0 }

/** Each poll is a start, a duration and the state of partition a. Returns the limits of a and b after each poll. */
function limitsOf(...polls: (readonly [number, number, Partial<WriteProgress>?])[]): string[] {
  const outages = new WriteOutages(120_000)
  return polls.map(([startedMs, durationMs, a]) => {
    const partitions = [
      { ...HEALTHY, name: 'a', ...a },
      { ...HEALTHY, name: 'b' },
    ]
    outages.update({ startedMs, completedMs: startedMs + durationMs, partitions })
    return ['a', 'b'].map((name) => String(outages.limitOf(name)).replace('Infinity', '-')).join(' ')
  })
}

test('writes in flight hold nothing', () => {
  const polls = [0, 1, 2].map((step) => [step * 500, 5, { highWatermark: step, logEndOffset: step + 1 }] as const)
  expect(limitsOf(...polls)).toEqual(['- -', '- -', '- -'])
})

test('a handover holds its partition for seconds', () => {
  const moved = { leaderEpoch: 1 }
  expect(limitsOf([0, 5], [500, 5, moved], [6_000, 5, moved])).toEqual(['- -', '0 -', '- -'])
})

test('a failover holds all partitions for as long as it took, and its own until the producers have retried', () => {
  const moved = { leaderEpoch: 1 }
  const limits = limitsOf([0, 5], [500, 4_000, moved], [9_000, 5, moved], [119_000, 5, moved], [120_000, 5, moved])
  expect(limits).toEqual(['- -', '0 0', '0 -', '0 -', '- -'])
})

test('a high watermark that waits for a follower holds all partitions', () => {
  const [stalled, resumed] = [{ logEndOffset: 1 }, { highWatermark: 1, logEndOffset: 1 }]
  const limits = limitsOf(
    [0, 5, stalled],
    [500, 5, stalled],
    [4_000, 5, stalled],
    [4_500, 5, resumed],
    [9_000, 5, resumed],
  )
  expect(limits).toEqual(['- -', '0 0', '0 0', '0 0', '- -'])
})
