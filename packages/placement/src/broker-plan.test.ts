import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { planBrokerMoves, planned } from './broker-plan.ts'
import type { BrokerPlan, PlanRequest } from './broker-plan.ts'
import type { PlanDirectory } from './disk-rooms.ts'
import type { PlanBroker, PlanPartition } from './layout.ts'

const GIB = 2 ** 30
const SEEDS = process.env['SEED'] === undefined ? [...Array(60).keys()] : [Number(process.env['SEED'])]

function broker(id: number, fields: Partial<PlanBroker> = {}): PlanBroker {
  return { id, rack: null, role: 'target', ...fields }
}

function directory(path: string, freeGib: number, totalGib = freeGib): PlanDirectory {
  return { path, disk: path, space: { totalBytes: totalGib * GIB, freeBytes: freeGib * GIB }, count: 0, bytes: 0 }
}

function topic(name: string, assignment: number[][], fields: Partial<PlanPartition> = {}): PlanPartition[] {
  return assignment.map((replicas, partition) => {
    const defaults = { replicationFactor: replicas.length, sizeBytes: 0, outOfSync: [], isPinned: false }
    return { topic: name, partition, replicas, ...defaults, ...fields }
  })
}

function times(count: number, replicas: number[]): number[][] {
  return Array.from({ length: count }, () => replicas)
}

/** The first `occupied` brokers have all replicas. */
function randomCluster(random: Random, { racks = 0, hasSizes = false } = {}): PlanRequest {
  const occupied = 3 + random.below(3)
  const brokers = Array.from({ length: occupied + 1 + random.below(3) }, (_, id) =>
    broker(id, { rack: racks === 0 ? null : `rack-${random.below(racks)}` }),
  )
  const partitions = Array.from({ length: 1 + random.below(5) }, (_, index) => {
    const factor = 1 + random.below(3)
    const assignment = Array.from({ length: 1 + random.below(20) }, () => {
      const unused = [...Array(occupied).keys()]
      return Array.from({ length: factor }, () => unused.splice(random.below(unused.length), 1)[0]!)
    })
    return topic(`topic-${index}`, assignment).map((one) => ({
      ...one,
      sizeBytes: hasSizes ? random.below(10) ** 2 * GIB : 0,
    }))
  }).flat()
  return { brokers, partitions, scope: 'balance', mayLoseRacks: false }
}

function run(request: Partial<PlanRequest> & Pick<PlanRequest, 'brokers' | 'partitions'>) {
  const plan = planned(planBrokerMoves({ scope: 'balance', mayLoseRacks: false, ...request }))
  const after = request.partitions.map((one) => {
    const move = plan.moves.find(({ topic, partition }) => topic === one.topic && partition === one.partition)
    return { ...one, replicas: move?.to ?? one.replicas }
  })
  return { ...plan, after }
}

function copiesIn({ moves }: BrokerPlan): number {
  return moves.flatMap(({ from, to }) => to.filter((id) => !from.includes(id))).length
}

function hostedBy(partitions: readonly PlanPartition[], id: number): PlanPartition[] {
  return partitions.filter(({ replicas }) => replicas.includes(id))
}

function leaderCounts(partitions: readonly PlanPartition[], ids: readonly number[]): number[] {
  return ids.map((id) => partitions.filter(({ replicas }) => replicas[0] === id).length)
}

function spreadOf(values: readonly number[]): number {
  return Math.max(...values) - Math.min(...values)
}

function forEachSeed(check: (random: Random) => void): void {
  for (const seed of SEEDS) {
    try {
      check(seededRandom(seed))
    } catch (error) {
      throw new Error(`SEED=${seed}: ${(error as Error).message}`, { cause: error })
    }
  }
}

test('replica counts become even with the fewest possible copies', () => {
  forEachSeed((random) => {
    const request = randomCluster(random)
    const result = run(request)
    expect(spreadOf(request.brokers.map(({ id }) => hostedBy(result.after, id).length))).toBeLessThanOrEqual(1)
    const counts = request.brokers.map(({ id }) => hostedBy(request.partitions, id).length).toSorted((a, b) => b - a)
    const total = counts.reduce((sum, count) => sum + count)
    const shareOf = (rank: number): number => Math.floor(total / counts.length) + Number(rank < total % counts.length)
    expect(copiesIn(result)).toBe(counts.reduce((sum, count, rank) => sum + Math.max(0, count - shareOf(rank)), 0))
  })
})

test('every partition spans as many racks as possible, and a second plan is empty', () => {
  forEachSeed((random) => {
    const request = randomCluster(random, { racks: 1 + random.below(4), hasSizes: true })
    const { after, problems } = run(request)
    const racksOf = (ids: readonly number[]): number => new Set(ids.map((id) => request.brokers[id]!.rack)).size
    const rackCount = racksOf(request.brokers.map(({ id }) => id))
    const wrong = after.filter(
      ({ replicas, replicationFactor }) =>
        new Set(replicas).size !== replicationFactor || racksOf(replicas) !== Math.min(rackCount, replicationFactor),
    )
    expect([wrong, problems]).toEqual([[], []])
    expect(run({ ...request, partitions: after }).moves).toEqual([])
  })
})

test('no leadership could move to a broker that leads two partitions fewer', () => {
  forEachSeed((random) => {
    const request = randomCluster(random, { hasSizes: true })
    const { after } = run(request)
    const counts = leaderCounts(after, [...request.brokers.keys()])
    expect(after.filter(({ replicas }) => replicas.some((id) => counts[id]! <= counts[replicas[0]!]! - 2))).toEqual([])
  })
})

test('an eviction copies exactly the evicted replicas and respects frozen brokers and pinned partitions', () => {
  forEachSeed((random) => {
    const cluster = randomCluster(random, { hasSizes: true })
    const brokers = [...cluster.brokers, broker(99)].with(0, broker(0, { role: 'evicted' }))
    brokers[1] = broker(1, { role: 'frozen' })
    const partitions = cluster.partitions.map((one) => ({ ...one, isPinned: random.below(10) === 0 }))
    const result = run({ brokers, partitions, scope: 'required' })
    const evicted = hostedBy(partitions, 0).filter(({ isPinned }) => !isPinned)
    expect([copiesIn(result), result.moves.length]).toEqual([evicted.length, evicted.length])
    expect(hostedBy(result.after, 0).filter(({ isPinned }) => !isPinned)).toEqual([])
    expect(hostedBy(result.after, 1).length).toBe(hostedBy(partitions, 1).length)
  })
})

test('the plan does not depend on the order of the input', () => {
  forEachSeed((random) => {
    const request = randomCluster(random, { racks: 2, hasSizes: true })
    const reversed = { brokers: request.brokers.toReversed(), partitions: request.partitions.toReversed() }
    expect(run(reversed).moves).toEqual(run(request).moves)
  })
})

test('growing from one broker to three evens out the leaders of each topic', () => {
  const partitions = [...topic('__consumer_offsets', times(50, [1])), ...topic('orders', times(6, [1]))]
  const { after } = run({
    brokers: [broker(1), broker(2), broker(3)],
    partitions: partitions.map((one) => ({ ...one, replicationFactor: 3 })),
    scope: 'required',
  })
  expect(leaderCounts(after, [1, 2, 3]).toSorted()).toEqual([18, 19, 19])
  expect(leaderCounts(after.slice(50), [1, 2, 3])).toEqual([2, 2, 2])
})

test('large replicas are exchanged for small ones', () => {
  const partitions = [...topic('large', times(4, [1]), { sizeBytes: 10 * GIB }), ...topic('small', times(4, [2]))]
  const { after, moves } = run({ brokers: [broker(1), broker(2)], partitions })
  expect(hostedBy(after, 2).map((one) => one.topic)).toEqual(['large', 'large', 'small', 'small'])
  expect(moves).toHaveLength(4)
})

test('a lower replication factor drops the replicas that are out of sync', () => {
  const partitions = topic('orders', [[1, 2, 3]], { replicationFactor: 2, outOfSync: [1] })
  expect(run({ brokers: [broker(1), broker(2), broker(3)], partitions }).after[0]!.replicas).toEqual([2, 3])
})

test.each([
  ['brokers', []],
  ['space', [broker(3, { rack: 'a', directories: [directory('a', 1)] })]],
  ['racks', [broker(3, { rack: 'b' })]],
])('a partition stays where it is for lack of %s', (cause, others) => {
  const brokers = [broker(1, { rack: 'a', role: 'evicted' }), broker(2, { rack: 'b' }), ...others]
  const request = { brokers, partitions: topic('orders', [[1, 2]], { sizeBytes: GIB }), scope: 'required' } as const
  expect(run(request)).toMatchObject({ moves: [], problems: [{ topic: 'orders', partition: 0, cause }] })
  expect(run({ ...request, mayLoseRacks: true }).moves).toHaveLength(cause === 'racks' ? 1 : 0)
})

describe('brokers that share a host', () => {
  const hostOf = (id: number): number => id % 1000
  const brokers = [1, 2, 3, 1001, 1002, 1003].map((id) => broker(id, { host: hostOf(id), rack: id % 2 ? 'a' : 'b' }))

  test('a rebalance fills new processes, and separates replicas that share a host', () => {
    const { after } = run({ brokers, partitions: topic('orders', [...times(11, [1, 2, 3]), [1, 1001, 2]]) })
    for (const { replicas } of after) expect(replicas.map(hostOf).toSorted((a, b) => a - b)).toEqual([1, 2, 3])
    for (const { id } of brokers) expect(after.filter(({ replicas }) => replicas.includes(id))).toHaveLength(6)
  })

  test('a replication factor above the number of hosts is a problem', () => {
    const partitions = topic('orders', [[1, 2, 3]], { replicationFactor: 4 })
    const plan = planned(planBrokerMoves({ brokers, partitions, scope: 'required', mayLoseRacks: false }))
    expect(plan).toEqual({ moves: [], problems: [{ topic: 'orders', partition: 0, cause: 'brokers' }] })
  })
})
