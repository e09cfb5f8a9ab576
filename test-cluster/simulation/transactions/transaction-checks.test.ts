import type { ShadowBatch } from '../node/shadow-log.ts'
import { World } from '../world/world.ts'
import type { Attempt, Flow } from './attempt.ts'
import { TransactionChecks } from './transaction-checks.ts'

const PRODUCER = 7

interface Story {
  readonly world: World
  readonly checks: TransactionChecks
  readonly committed: readonly ShadowBatch[]
  begin(from: number, to: number, producerEpoch: number, flow?: Flow): Attempt
  /** Commits a batch at the partition's next offset. */
  write(partition: string, attempt: Attempt): void
  mark(partition: string, marker: 'commit' | 'abort', producerEpoch: number): void
  end(attempt: Attempt, outcome: 'commit' | 'abort'): void
}

function story(): Story {
  const world = new World({ seed: 1 })
  const checks = new TransactionChecks(world)
  const ends = new Map<string, number>()
  const committed: ShadowBatch[] = []
  let crc = 0
  const commit = (partition: string, batch: Partial<ShadowBatch>): void => {
    const base = ends.get(partition) ?? 0
    ends.set(partition, base + 1)
    const plain = {
      epoch: 0,
      crc: ++crc,
      producerId: PRODUCER,
      producerEpoch: 0,
      baseSequence: 0,
      count: 1,
      sizeBytes: 100,
      timestampMs: 0,
      isTransactional: true,
    }
    committed.push({ ...plain, base, last: base, ...batch })
    checks.committed({ topic: 'p', partition: Number(partition.slice('p-'.length)) }, committed.at(-1)!)
  }
  return {
    world,
    checks,
    committed,
    begin: (from, to, producerEpoch, flow = 'newer') =>
      checks.begin({ pipeline: 'a', flow, producerId: PRODUCER, producerEpoch, from, to }),
    write: (partition, attempt) => {
      checks.writes(attempt, crc + 1)
      commit(partition, { producerEpoch: attempt.producerEpoch })
      attempt.acknowledged.add(partition)
    },
    mark: (partition, marker, producerEpoch) => commit(partition, { producerEpoch, marker }),
    end: (attempt, outcome) => {
      attempt.asked = outcome
      checks.told(attempt, outcome)
    },
  }
}

function settle({ checks }: Story, offset: number): void {
  checks.atQuiescence(
    () => offset,
    () => true,
  )
}

test('accepts two committed transactions with an aborted one between them', () => {
  const it = story()
  const first = it.begin(0, 2, 0)
  it.write('p-0', first)
  it.write('p-1', first)
  it.end(first, 'commit')
  it.mark('p-0', 'commit', 1)
  it.mark('p-1', 'commit', 1)
  const second = it.begin(2, 3, 1)
  it.write('p-0', second)
  it.end(second, 'abort')
  it.mark('p-0', 'abort', 2)
  const third = it.begin(2, 5, 2)
  it.write('p-0', third)
  it.end(third, 'commit')
  it.mark('p-0', 'commit', 3)
  settle(it, 5)
  expect(it.world.violation).toBeNull()
})

test.each<[string, string, (it: Story) => void]>([
  [
    'T4 OneOutcome',
    'partitions of one transaction end unlike',
    (it) => {
      const torn = it.begin(0, 1, 0)
      it.write('p-0', torn)
      it.write('p-1', torn)
      it.end(torn, 'commit')
      it.mark('p-0', 'commit', 1)
      it.mark('p-1', 'abort', 1)
    },
  ],
  [
    'T4 OneOutcome',
    'what was committed lacks a marker',
    (it) => {
      const torn = it.begin(0, 1, 0)
      it.write('p-0', torn)
      it.write('p-1', torn)
      it.end(torn, 'commit')
      it.mark('p-0', 'commit', 1)
      settle(it, 1)
    },
  ],
  [
    'T4 ExactlyOnce',
    'a piece of the input is taken twice',
    (it) => {
      for (const epoch of [0, 1]) {
        const again = it.begin(0, 1, epoch)
        it.write('p-0', again)
        it.end(again, 'commit')
        it.mark('p-0', 'commit', epoch + 1)
      }
      settle(it, 1)
    },
  ],
  [
    'T7 MarkerOfItsOwn',
    'a marker of the epoch of the records ends a newer transaction',
    (it) => {
      const own = it.begin(0, 1, 3)
      it.write('p-0', own)
      it.mark('p-0', 'abort', 3)
    },
  ],
  [
    'T9 ZombieFenced',
    'a record of an older epoch comes after a newer one was given',
    (it) => {
      const zombie = it.begin(0, 1, 3)
      it.checks.given('a', 4)
      it.write('p-0', zombie)
    },
  ],
  [
    'T9 ZombieFenced',
    'two clients receive the same epoch',
    (it) => {
      for (const client of ['one', 'one', 'its double'])
        it.checks.speaks(client, { producerId: PRODUCER, producerEpoch: 3 })
    },
  ],
  [
    'T10 OffsetsWithTransaction',
    'an offset is read before its end was asked for',
    (it) => {
      it.write('p-0', it.begin(0, 4, 0))
      it.checks.offsetRead('a', 4, 0)
    },
  ],
  [
    'T10 OffsetsWithTransaction',
    'an offset is gone that was read before',
    (it) => {
      it.checks.offsetRead('a', 0, 4)
    },
  ],
])('%s: %s', (predicate, _what, happen) => {
  const it = story()
  happen(it)
  expect(it.world.violation?.name).toBe(predicate)
})

test('an older client may continue with the epoch of its marker', () => {
  const it = story()
  const own = it.begin(0, 1, 3, 'older')
  it.write('p-0', own)
  it.end(own, 'commit')
  it.mark('p-0', 'commit', 3)
  expect(it.world.violation).toBeNull()
})

test.each([
  ['T6 StopsAtOpen', 0, { lastStableOffset: 1, highWatermark: 1, aborted: [] }],
  [
    'T6 AbortedTold',
    -1,
    { lastStableOffset: 0, highWatermark: 1, aborted: [{ producerId: PRODUCER, firstOffset: 0 }] },
  ],
])('flags %s in a fetch response', (predicate, last, answer) => {
  const it = story()
  it.write('p-0', it.begin(0, 1, 0))
  const batch = {
    base: 0,
    last,
    epoch: 0,
    crc: 99,
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    count: 1,
    sizeBytes: 100,
    timestampMs: 0,
  }
  it.checks.read({ partition: 'p-0', fetchOffset: 0, batches: [batch], endedBefore: new Set(), ...answer })
  expect(it.world.violation?.name).toBe(predicate)
})

test.each([
  { retainedFrom: 0, fetchOffset: 2, firstOffsets: [], violation: 'T6 AbortedTold' },
  { retainedFrom: 2, fetchOffset: 2, firstOffsets: [], violation: undefined },
  { retainedFrom: 1, fetchOffset: 1, firstOffsets: [1], violation: undefined },
  { retainedFrom: 1, fetchOffset: 1, firstOffsets: [], violation: 'T6 ReadsCommitted' },
])('a replica that starts inside an aborted transaction must still hide its records: %j', (example) => {
  const { retainedFrom, fetchOffset, firstOffsets, violation } = example
  const it = story()
  const attempt = it.begin(0, 1, 0)
  it.write('p-0', attempt)
  it.write('p-0', attempt)
  it.end(attempt, 'abort')
  it.mark('p-0', 'abort', 1)
  const batches = it.committed.slice(fetchOffset)
  const aborted = firstOffsets.map((firstOffset) => ({ producerId: PRODUCER, firstOffset }))
  const ends = { lastStableOffset: 3, highWatermark: 3, endedBefore: new Set<number>() }
  it.checks.read({ partition: 'p-0', fetchOffset, batches, aborted, retainedFrom, ...ends })
  expect(it.world.violation?.name).toBe(violation)
})

test('a leader may treat a transaction as ended if it recovered the uncommitted marker', () => {
  const it = story()
  it.write('p-0', it.begin(0, 1, 0))
  it.checks.read({
    partition: 'p-0',
    fetchOffset: 0,
    batches: [],
    lastStableOffset: 1,
    highWatermark: 1,
    aborted: [],
    endedBefore: new Set([PRODUCER]),
  })
  expect(it.world.violation).toBeNull()
})
