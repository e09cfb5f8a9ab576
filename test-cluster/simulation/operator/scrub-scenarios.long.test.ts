/** Corruption that nobody reads, in whole clusters on the virtual clock. Node 1 is the controller. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { verdictsOf } from '../faults/diagnosis.ts'
import { offsetsIn, range, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { Commands } from './commands.ts'
import { filesIn } from './disk-copies.ts'

const RECORDS = 14
const NO_SCHEDULE = { 'kavka.scrub.enable': 'false' }

class Orders {
  readonly cluster: TieredCluster
  readonly topic: string
  #original: Buffer = Buffer.alloc(0)

  constructor(cluster: TieredCluster, topic = 'orders') {
    this.cluster = cluster
    this.topic = topic
  }

  get partition() {
    return this.cluster.hosts.image.topics.byName.get('orders')!.partitions[0]!
  }

  async create(replicas: readonly number[]): Promise<void> {
    await this.cluster.createTopic('orders', {}, replicas)
    await this.cluster.produce('orders', RECORDS, { valueBytes: 3_000 })
    this.#original = this.content(replicas[0]!)!
  }

  machine(id: number) {
    return this.cluster.cluster.machine(id as NodeId)
  }

  segments(id: number): string[] {
    return [...filesIn(this.machine(id).disk)]
      .filter((path) => path.includes(`/${this.topic}-0/`) && /\/\d+\.log$/.test(path))
      .toSorted()
  }

  flip(id: number, segment: number, position = 5_000): void {
    this.machine(id).disk.corrupt(this.segments(id)[segment]!, position, Buffer.from('y'))
  }

  /** Removes a segment with its indexes. */
  remove(id: number, segment: number): void {
    const { disk } = this.machine(id)
    const stem = this.segments(id).at(segment)!.slice(0, -'log'.length)
    for (const path of Array.from(filesIn(disk))) if (path.startsWith(stem)) disk.removeFile(path)
  }

  makeUnreadable(id: number, segment: number, position = 5_000): void {
    this.machine(id).disk.makeUnreadable(this.segments(id)[segment]!, position)
  }

  kavka(line: string): Promise<unknown> {
    return new Commands(100, this.cluster.client.process, this.cluster.cluster).kavka(line)
  }

  /** Sends the request of `kafka-reassign-partitions`. Null cancels the reassignment. */
  async reassign(replicas: readonly number[] | null): Promise<void> {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas }] }]
    await this.cluster.ask(1, ApiKey.AlterPartitionReassignments, 0, { timeoutMs: 5_000, topics })
  }

  async untilIntactOn(...replicas: number[]): Promise<void> {
    await this.cluster.until(() => this.partition.replicas.join() === replicas.join())
    await this.untilIntact()
  }

  /** Waits until all replicas are in sync and have the original bytes. */
  async untilIntact(): Promise<void> {
    const isIntact = (id: NodeId): boolean =>
      this.partition.isr.includes(id) && this.content(id)?.equals(this.#original) === true
    await this.cluster.until(() => this.partition.replicas.every(isIntact))
    // The leadership may still be moving.
    await this.cluster.until(async () => offsetsIn((await this.cluster.fetch({ orders: 5 }))[0]!).includes(5))
  }

  /** Null if a block is unreadable. */
  content(id: number): Buffer | null {
    try {
      return Buffer.concat(this.segments(id).map((path) => this.machine(id).disk.readFile(path)))
    } catch {
      return null
    }
  }
}

function withOrders(
  replicas: readonly number[],
  settings: Readonly<Record<string, string>>,
  scenario: (orders: Orders, cluster: TieredCluster) => Promise<void>,
): Promise<void> {
  // Reads must reach the disk.
  const properties = { 'kavka.tail.cache.bytes': '0', ...settings }
  return withTieredCluster({ nodeCount: 3, segmentBytes: 13_000, properties }, async (cluster) => {
    const orders = new Orders(cluster)
    await orders.create(replicas)
    const release = new Commands(100, cluster.client.process, cluster.cluster).captureNotes()
    await scenario(orders, cluster).finally(release)
  })
}

test('with default settings, a follower repairs a corrupt segment that nobody reads', () =>
  withOrders([2, 3], {}, async (orders, cluster) => {
    await cluster.hosts.stop(3 as NodeId, 'clean')
    orders.flip(3, 0)
    await cluster.heal()
    await orders.untilIntact()
  }))

test('a fetch of an unreadable block repairs the leader without a restart', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    const { incarnations } = orders.machine(2)
    orders.makeUnreadable(2, 1)
    await cluster.fetch({ orders: 5 })
    await orders.untilIntact()
    expect(orders.machine(2).incarnations).toBe(incarnations)
  }))

test('nothing is lost if all replicas are corrupt in different places, and the command names them', () =>
  withOrders([1, 2, 3], NO_SCHEDULE, async (orders) => {
    orders.flip(1, 1, 100)
    orders.makeUnreadable(2, 1)
    orders.flip(3, 1, 12_000)
    orders.machine(3).disk.removeFile(orders.segments(3)[2]!)
    const output = JSON.stringify(await orders.kavka('broker scrub'))
    expect(output).toMatch(/checksum mismatch.*cannot read the block/)
    await orders.untilIntact()
    const logDirs = range(0, 2).map(() => ({ corruptSegments: 0, requested: true }))
    expect(await orders.kavka('broker scrub 2 --throttle 50MiB')).toMatchObject([{ id: 2, error: null, logDirs }])
  }))

test('a lower replication factor does not remove the only intact replica of a batch', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    orders.flip(2, 0)
    orders.flip(3, 3)
    await orders.kavka('topic alter orders --replicas 1 --yes --detach')
    await cluster.until(() => orders.partition.replicas.length === 1)
    await orders.untilIntact()
  }))

describe('a reassignment keeps the only intact replica', () => {
  test.each([
    ['the leader', 2],
    ['a follower', 3],
  ])('until %s, which stays, is repaired', (_, staying) =>
    withOrders([2, 3], NO_SCHEDULE, async (orders) => {
      orders.flip(staying, 0)
      await orders.reassign([staying])
      await orders.untilIntactOn(staying)
    }),
  )

  test.each([
    ['cancelled', 2, null],
    ['replaced', 1, [1]],
  ])('if it is %s after a new replica has caught up', (_, staying, replicas) =>
    withOrders([2], NO_SCHEDULE, async (orders, cluster) => {
      await cluster.hosts.stop(3 as NodeId, 'clean')
      await orders.reassign([1, 3])
      await cluster.until(() => orders.partition.isr.length === 2)
      orders.flip(staying, 0)
      await orders.reassign(replicas)
      await orders.untilIntactOn(staying)
    }),
  )

  test('while its broker is down, and across restarts of the controller and the leader', () =>
    withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
      await cluster.hosts.stop(3 as NodeId, 'clean')
      orders.flip(2, 0)
      await orders.reassign([2])
      await cluster.sleep(2_000)
      for (const id of [1, 2]) await cluster.hosts.stop(id as NodeId, 'kill')
      await cluster.heal()
      await orders.untilIntactOn(2)
    }))

  test('until its broker is unregistered, and an operation explains the wait', () =>
    withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
      await cluster.hosts.stop(3 as NodeId, 'clean')
      orders.flip(2, 0)
      await orders.kavka('topic alter orders --replicas 1 --yes --detach')
      await cluster.sleep(5_000)
      expect(JSON.stringify(await orders.kavka('cluster rebalance --status'))).toMatch(/corrupt replica on broker 2/)
      await cluster.ask(1, ApiKey.UnregisterBroker, 0, { brokerId: 3 })
      await cluster.until(() => orders.partition.replicas.length === 1)
    }))
})

test('a decommission keeps the only intact replica until it has been copied', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    orders.makeUnreadable(2, 1)
    await orders.kavka('broker decommission 3 --yes --detach')
    await cluster.until(() => !orders.partition.replicas.includes(3 as NodeId))
    await orders.untilIntact()
  }))

test('a drain repairs an unreadable block instead of copying it or failing the disk', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    const directory = `/${orders.segments(3)[0]!.split('/')[1]!}`
    orders.makeUnreadable(3, 1)
    await orders.kavka(`broker drain-disk 3 ${directory} --yes --detach`)
    await cluster.until(() => !orders.segments(3).some((path) => path.startsWith(`${directory}/`)))
    await orders.untilIntact()
  }))

test('after a crash of all nodes, a replica with an unreadable last batch does not count as complete', () =>
  withOrders([2, 3], { ...NO_SCHEDULE, 'kavka.unclean.recovery.timeout.ms': '5000' }, async (orders, cluster) => {
    cluster.hosts.crashAll('kill')
    orders.makeUnreadable(2, 3)
    for (const id of [1, 2]) cluster.hosts.start(id as NodeId)
    await cluster.sleep(20_000)
    cluster.hosts.startAll()
    await cluster.sleep(20_000)
    // Broker 3 was fenced first, so the unreadable block could hold records that broker 2 committed alone.
    expect(orders.partition).toMatchObject({ leader: null, lastKnownElr: [2] })
    await orders.kavka('broker scrub --skip-unreadable orders-0')
    await cluster.heal()
    expect(await cluster.readAll('orders')).toEqual(range(0, RECORDS))
    await orders.untilIntact()
  }))

test.each([
  ['leader', 'first', 2, 0],
  ['leader', 'second', 2, 1],
  ['follower', 'third', 3, 2],
  ['follower', 'last', 3, -1],
])('the %s of a compacted topic gets its missing %s segment back', (_role, _which, id, segment) =>
  withOrders([2, 3], { ...NO_SCHEDULE, 'log.cleaner.enable': 'false' }, async (orders, cluster) => {
    await cluster.configure('orders', { 'cleanup.policy': 'compact' })
    await cluster.hosts.stop(id as NodeId, 'clean')
    orders.remove(id, segment)
    await cluster.heal()
    await orders.untilIntact()
  }),
)

test('a replica of __consumer_offsets gets its missing middle segment back', () => {
  const properties = {
    ...NO_SCHEDULE,
    'log.cleaner.enable': 'false',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': '3',
  }
  return withTieredCluster({ nodeCount: 3, properties }, async (cluster) => {
    const offsets = new Orders(cluster, '__consumer_offsets')
    await cluster.createTopic('orders', {})
    await cluster.ask(1, ApiKey.FindCoordinator, 3, { key: 'group', keyType: 0 })
    await cluster.until(() => cluster.hosts.image.topics.byName.has(offsets.topic) && cluster.hosts.problem() === null)
    await cluster.configure(offsets.topic, { 'segment.ms': '1000' })
    for (let committedOffset = 0; committedOffset < 4; committedOffset++) {
      const partitions = [{ partitionIndex: 0, committedOffset, committedMetadata: '' }]
      const body = { groupId: 'group', topics: [{ name: 'orders', partitions }] }
      await cluster.ask(cluster.leaderOf(offsets.topic), ApiKey.OffsetCommit, 8, body)
      await cluster.sleep(1_500)
    }
    await cluster.hosts.stop(3 as NodeId, 'clean')
    const original = offsets.content(3)!
    expect(offsets.segments(3).length).toBeGreaterThan(2)
    offsets.remove(3, 1)
    await cluster.heal()
    await cluster.until(() => offsets.content(3)?.equals(original) === true)
  })
})

test('a node whose identity, checkpoint and leader epochs are unreadable rejoins the ISR', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    const { disk } = orders.machine(3)
    const logDirs = () => cluster.hosts.image.brokers.get(3 as NodeId)!.logDirs
    const before = logDirs()
    await cluster.hosts.stop(3 as NodeId, 'clean')
    for (const path of filesIn(disk))
      if (/(meta\.properties|replication-offset-checkpoint|leader-epoch-checkpoint)$/.test(path))
        disk.makeUnreadable(path, 0)
    await cluster.heal()
    await orders.untilIntact()
    expect(logDirs()).toEqual(before)
  }))

test('after a crash of all nodes, an intact in-sync replica is elected without an unreadable one', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    await cluster.configure('orders', { 'min.insync.replicas': '2' })
    cluster.hosts.crashAll('kill')
    orders.makeUnreadable(2, 3)
    await cluster.heal()
    expect(await cluster.readAll('orders')).toEqual(range(0, RECORDS))
    await orders.untilIntact()
  }))

const failReads = (orders: Orders): (() => void) =>
  orders.machine(2).disk.inject({ operation: 'read', code: 'EIO', pathIncludes: '.log' })

describe('read errors on the last in-sync replica', () => {
  /** Broker 2 commits records alone, and then both brokers restart. Returns a function that ends the read errors. */
  async function restartUnreadable(orders: Orders, how: 'kill' | 'power', count: number): Promise<() => void> {
    const { cluster } = orders
    await cluster.hosts.stop(3 as NodeId, 'kill')
    await cluster.until(() => orders.partition.isr.length === 1)
    await cluster.produce('orders', count, { valueBytes: 3_000 })
    await cluster.hosts.stop(2 as NodeId, how)
    const lift = failReads(orders)
    cluster.hosts.startAll()
    await cluster.sleep(20_000)
    return lift
  }

  test.each([
    ['a kill', 'kill', 1],
    ['a power failure', 'power', 2],
    ['a kill that follows a new segment', 'kill', 3],
  ] as const)('lose nothing if they pass after %s', (_, how, count) =>
    withOrders([2, 3], { ...NO_SCHEDULE, 'kavka.unclean.recovery.timeout.ms': '5000' }, async (orders, cluster) => {
      const lift = await restartUnreadable(orders, how, count)
      const { leader } = orders.partition
      const verdicts = await verdictsOf(cluster, 'corrupt-logs')
      lift()
      await cluster.heal()
      expect(await cluster.readAll('orders')).toEqual(range(0, RECORDS + count))
      expect(leader).toBeNull()
      expect(verdicts).toMatchObject([{ nodes: [2] }])
    }),
  )

  test.each<[string, (orders: Orders, cluster: TieredCluster) => Promise<unknown>]>([
    ['skips the unreadable records', (orders) => orders.kavka('broker scrub --skip-unreadable orders-0')],
    [
      'requests an unclean election',
      (_, cluster) => {
        const topicPartitions = [{ topic: 'orders', partitions: [0] }]
        return cluster.ask(1, ApiKey.ElectLeaders, 2, { electionType: 1, topicPartitions, timeoutMs: 5_000 })
      },
    ],
  ])('delay the election until the operator %s', (_, consent) =>
    withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
      await restartUnreadable(orders, 'kill', 1)
      expect(orders.partition.leader).toBeNull()
      await consent(orders, cluster)
      await cluster.until(() => orders.partition.leader !== null)
    }),
  )
})

describe('read errors on the only replica', () => {
  const restart = (how: 'clean' | 'kill' | 'power') => async (_: Orders, cluster: TieredCluster) => {
    await cluster.hosts.stop(2 as NodeId, how)
    cluster.hosts.start(2 as NodeId)
  }

  test.each<[string, (orders: Orders, cluster: TieredCluster) => Promise<unknown>, number | null]>([
    ['a fetch', (_, cluster) => cluster.fetch({ orders: 5 }), 2],
    ['a scrub', (orders) => orders.kavka('broker scrub 2'), 2],
    ['compaction', (_, cluster) => cluster.configure('orders', { 'cleanup.policy': 'compact' }), 2],
    ['the start after a clean stop', restart('clean'), null],
    ['the start after a kill', restart('kill'), null],
    ['the start after a power failure', restart('power'), null],
  ])('lose nothing if they pass after %s', (_, meet, leader) =>
    withOrders([2], NO_SCHEDULE, async (orders, cluster) => {
      const lift = failReads(orders)
      await meet(orders, cluster)
      await cluster.sleep(40_000)
      await cluster.until(async () => (await verdictsOf(cluster, 'corrupt-logs')).length > 0)
      expect(orders.partition.leader).toBe(leader)
      if (leader !== null)
        expect((await cluster.fetch({ orders: 5 }))[0]).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR })
      await cluster.configure('orders', { 'cleanup.policy': 'delete' })
      const { incarnations } = orders.machine(2)
      lift()
      await orders.untilIntact()
      expect(await cluster.readAll('orders')).toEqual(range(0, RECORDS))
      expect(orders.machine(2).incarnations).toBe(incarnations)
    }),
  )

  test.each([
    ['a fetch', 1, range(5, 7), (_: Orders, cluster: TieredCluster) => cluster.fetch({ orders: 5 })],
    ['the start', 3, [13], restart('clean')],
    ['the start after a kill', 3, [13], restart('kill')],
  ])('that %s finds are skipped only by the command', (_, segment, lost, meet) =>
    withOrders([2], NO_SCHEDULE, async (orders, cluster) => {
      expect(await orders.kavka('broker scrub --skip-unreadable orders-0')).toBeNull()
      orders.makeUnreadable(2, segment)
      await meet(orders, cluster)
      await cluster.sleep(30_000)
      expect(orders.content(2)).toBeNull()
      expect(await orders.kavka('broker scrub --skip-unreadable orders-0')).toMatchObject({ brokers: [2] })
      await cluster.until(() => orders.content(2) !== null)
      await cluster.produce('orders', 1)
      // One empty batch stands for the lost offsets.
      const bases = range(0, RECORDS + 1).toSpliced(lost[0]! + 1, lost.length - 1)
      expect(await cluster.readAll('orders')).toEqual(bases)
      expect(await verdictsOf(cluster, 'records-lost')).toHaveLength(1)
    }),
  )
})

test('a leader does not skip corrupt records while its follower cannot read them', () =>
  withOrders([2, 3], NO_SCHEDULE, async (orders, cluster) => {
    const lift = orders.machine(3).disk.inject({ operation: 'read', code: 'EIO', pathIncludes: '.log' })
    orders.flip(2, 1)
    await orders.kavka('broker scrub')
    await cluster.sleep(30_000)
    lift()
    await orders.untilIntact()
  }))

test('the set-aside bytes of a lost batch outlast kavka.stray.log.retention.ms', () =>
  withOrders([2], NO_SCHEDULE, async (orders, cluster) => {
    const hasAside = (): boolean => [...filesIn(orders.machine(2).disk)].some((path) => path.includes('-aside/'))
    orders.flip(2, 1)
    await cluster.fetch({ orders: 5 })
    await cluster.until(hasAside)
    await cluster.configure(null, { 'kavka.stray.log.retention.ms': '1000' })
    await cluster.sleep(10_000)
    expect(hasAside()).toBe(true)
  }))
