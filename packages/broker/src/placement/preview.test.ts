/** Tests plans for clusters with small, failed and lost disks. */
import { emptyImage, registeredFeatures, resourceKey } from '@kavka/controller'
import type { IndexedImage } from '@kavka/controller'
import { loadBrokerConfig } from '@kavka/kernel'
import { ConfigResourceType, ErrorCode, placementIntent } from '@kavka/protocol'
import type { PlacementIntent, PlacementPlanReport, QueryOf } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { Downtimes } from './broker-roles.ts'
import { automaticIntent } from './continuous.ts'
import type { PlacementDependencies } from './dependencies.ts'
import { preview } from './preview.ts'

const GIB = 2 ** 30

interface World {
  /** The free GiB of each directory. Its name is the broker's ID and a letter. */
  readonly disks: Readonly<Record<string, number | 'failed'>>
  /** The directories of each partition's replicas, which have 10 GiB. */
  readonly partitions: readonly (readonly string[])[]
  readonly topic?: string
  readonly down?: number
  readonly isUnclean?: boolean
  /** All directories of a broker are on one file system. */
  readonly isShared?: boolean
}

const brokerOf = (directory: string): number => Number(directory[0])

function imageOf({ disks, partitions: placed, topic: name = 'orders', down, isUnclean }: World): IndexedImage {
  const partitions = placed.map((directories, partition) => {
    const isr = directories.filter((one) => disks[one] !== 'failed' && brokerOf(one) !== down).map(brokerOf)
    const replicas = directories.map(brokerOf)
    return { partition, replicas, directories, isr, leader: isr[0] ?? null, addingReplicas: [], removingReplicas: [] }
  })
  const topic = { id: 'id', name, partitions }
  const ids = [...new Set(Object.keys(disks).map(brokerOf))]
  const features = new Map(registeredFeatures.map((feature) => [feature.name, feature]))
  const brokers = ids.map((id) => {
    const logDirs = Object.keys(disks).filter((one) => brokerOf(one) === id && disks[one] !== 'failed')
    return [id, { id, rack: null, fenced: id === down, logDirs, cordonedLogDirs: [], features }] as const
  })
  const on = (id: number): number[] => partitions.filter((one) => one.replicas.includes(id)).map((one) => one.partition)
  const settings = new Map([['unclean.leader.election.enable', String(isUnclean)]])
  return {
    ...emptyImage,
    brokers: new Map(brokers),
    configs: new Map([[resourceKey(ConfigResourceType.TOPIC, name), settings]]),
    topics: { byId: new Map([['id', topic]]), byName: new Map([[name, topic]]) },
    index: { byReplica: new Map(ids.map((id) => [id, { byTopic: new Map([['id', on(id)]]) }])) },
  } as unknown as IndexedImage
}

function directoriesOf({ disks, partitions, topic: name = 'orders', isShared }: World, id: number): object {
  const own = Object.entries(disks).filter(([directory]) => brokerOf(directory) === id)
  const results = own.map(([directoryId, free]) => {
    const logs = partitions.flatMap((directories, partitionIndex) =>
      directories.includes(directoryId) ? [{ partitionIndex, partitionSize: 10 * GIB, isFutureKey: false }] : [],
    )
    const common = { logDir: `/${directoryId}`, directoryId, isCordoned: false, reclaimableBytes: 0 }
    if (free === 'failed') return { ...common, errorCode: ErrorCode.KAFKA_STORAGE_ERROR, usableBytes: -1, topics: [] }
    const space = { usableBytes: free * GIB, totalBytes: (free + 10 * logs.length) * GIB }
    const device = isShared === true ? 'shared' : directoryId
    return { ...common, ...space, errorCode: ErrorCode.NONE, device, topics: [{ name, partitions: logs }] }
  })
  return {
    errorCode: ErrorCode.NONE,
    results,
    metadataLogDir: `/${id}a`,
    metadataDevice: isShared === true ? 'shared' : `${id}a`,
  }
}

function dependenciesOf(world: World): PlacementDependencies {
  const loaded = loadBrokerConfig(new Map(Object.entries({ 'process.roles': 'broker,controller', 'node.id': '1' })))
  const image = imageOf(world)
  return {
    scheduler: new VirtualScheduler(),
    brokers: { request: async (id: number) => (id === world.down ? null : directoriesOf(world, id)) },
    image: () => image,
    config: () => loaded.ok && loaded.value.config,
    voterIds: () => [9],
  } as unknown as PlacementDependencies
}

function plan(
  world: World,
  type: PlacementIntent['type'],
  brokers: number[] = [],
  query: Partial<QueryOf<'placement-plan'>> = {},
): Promise<PlacementPlanReport> {
  return preview(dependenciesOf(world), { intent: placementIntent({ type, brokers }), cordon: null, ...query })
}

describe('disk space', () => {
  const partitions = [['1a'], ['1a'], ['1a']]

  test('the replicas of a decommission go to the disk that has room', async () => {
    const { moves } = await plan({ disks: { '1a': 9, '2a': 15, '2b': 200 }, partitions }, 'decommission', [1])
    expect(moves).toMatchObject(partitions.map(() => ({ directories: [{ broker: 2, path: '/2b' }] })))
  })

  test.each<[string, World]>([
    ['small disks', { disks: { '1a': 9, '2a': 12, '2b': 12, '2c': 12, '2d': 12 }, partitions }],
    ['directories on one disk', { disks: { '1a': 9, '2a': 30, '2b': 30 }, partitions, isShared: true }],
  ])('the free space of %s is not added up', async (_, world) => {
    expect((await plan(world, 'decommission', [1])).problems).toEqual([expect.stringContaining('do not fit')])
  })

  test('a rebalance does not fill a small disk for the sake of equal bytes', async () => {
    const world = { disks: { '1a': 1_000, '1b': 15 }, partitions }
    expect((await plan(world, 'rebalance')).diskMoves).toEqual([])
  })
})

describe('a failed disk', () => {
  const disks = { '1a': 99, '2a': 99, '2b': 'failed' } as const
  const partitions = [['1a', '2b']]

  test.each<[PlacementIntent['type'], number[], string | null]>([
    ['rebalance', [], null],
    ['drain', [2], '/2b'],
  ])('is rebuilt by a %s, on the same broker only if no other can take the replica', async (type, brokers, cordon) => {
    const roomy = await plan({ disks: { ...disks, '3a': 99 }, partitions }, type, brokers, { cordon })
    expect(roomy).toMatchObject({ moves: [{ to: [1, 3] }], diskMoves: [], problems: [] })
    const tight = await plan({ disks, partitions }, type, brokers, { cordon })
    expect(tight).toMatchObject({ moves: [], diskMoves: [{ broker: 2, from: '/2b', to: '/2a' }], problems: [] })
  })

  test('keeps the only replica of a partition, which does not hold up the others', async () => {
    const stranded = expect.stringMatching(/orders-0.*Keep the disk/)
    expect(await plan({ disks, partitions: [['2b']] }, 'rebalance')).toMatchObject({ moves: [], problems: [stranded] })
    const mixed = await plan({ disks, partitions: [['2b'], ...partitions] }, 'rebalance')
    expect(mixed).toMatchObject({ moves: [], diskMoves: [{ partition: 1 }], problems: [], warnings: [stranded] })
  })

  test('is rebuilt automatically after kavka.rebalance.broker.down.ms', async () => {
    const [deps, downtimes] = [dependenciesOf({ disks, partitions }), new Downtimes()]
    const intentAt = (nowMs: number): Promise<PlacementIntent | null> => {
      downtimes.update(deps.image(), nowMs)
      return automaticIntent(deps, downtimes)
    }
    expect([await intentAt(0), await intentAt(899_999)]).toEqual([null, null])
    expect(await intentAt(900_000)).toMatchObject({ type: 'rebuild', brokers: [2] })
  })
})

test.each([true, false])('a drain names the metadata log only if it is on that disk (shared: %s)', async (isShared) => {
  const world = { disks: { '1a': 99, '1b': 99 }, partitions: [], isShared }
  const warningsOf = async (cordon: string): Promise<unknown> => (await plan(world, 'drain', [1], { cordon })).warnings
  expect([await warningsOf('/1a/'), await warningsOf('/1b')]).toEqual([[expect.stringContaining('metadata log')], []])
})

test.each<[string, boolean, QueryOf<'placement-plan'>['dataLoss'], boolean, string]>([
  ['__consumer_offsets', true, undefined, false, 'committed offsets'],
  ['__consumer_offsets', false, 'unclean-internal', false, 'committed offsets'],
  ['__consumer_offsets', true, 'unclean-internal', true, 'committed offsets'],
  ['__transaction_state', false, 'all', true, 'transactional IDs'],
  ['__share_group_state', false, 'all', true, 'share groups'],
  ['_schemas', false, 'all', true, 'Schema IDs'],
  ['orders', true, 'unclean-internal', false, 'all records'],
  ['orders', false, 'all', true, 'all records'],
])(
  'a dead broker with %s (unclean: %s, consent: %s) is removed: %s',
  async (topic, isUnclean, dataLoss, isRemoved, loss) => {
    const world = { disks: { '1a': 99, '2a': 99 }, partitions: [['1a'], ['2a']], topic, isUnclean, down: 2 }
    const { abandoned, moves, problems, warnings } = await plan(world, 'decommission', [2], { dataLoss })
    expect([abandoned, moves]).toMatchObject([isRemoved ? [{ partition: 1, from: [2], to: [1] }] : [], []])
    expect(problems.length === 0).toBe(isRemoved)
    expect(isRemoved ? warnings : problems).toContainEqual(
      expect.stringMatching(`partition\\(s\\) 1 \\(1 of 2\\).*${loss}`),
    )
  },
)

test('consent to data loss does not cover another broker of the running decommission', async () => {
  const deps = dependenciesOf({ disks: { '1a': 99, '2a': 99, '3a': 99 }, partitions: [['2a']], down: 2 })
  const running = placementIntent({ type: 'decommission', brokers: [2] })
  const operation = { ...running, id: 1, state: 'running', isAutomatic: false, brokersDownAtStart: [] }
  const image = { ...deps.image(), placement: { ...emptyImage.placement, operation } } as unknown as IndexedImage
  const planFor = (brokers: number[]): Promise<PlacementPlanReport> =>
    preview({ ...deps, image: () => image }, { intent: { ...running, brokers }, cordon: null, dataLoss: 'all' })
  expect(await planFor([3])).toMatchObject({ abandoned: [], problems: [expect.stringContaining('orders-0')] })
  expect(await planFor([2, 3])).toMatchObject({ abandoned: [{ from: [2] }], problems: [] })
})
