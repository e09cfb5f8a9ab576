import { success } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogManager, PartitionLog } from '@kavka/storage'
import { MemoryFileSystem, SimulatedProcess } from '@kavka/testkit'
import { World } from '../../world/world.ts'
import {
  BlockingCalls,
  CALLS_PER_BATCH_MAX,
  CALLS_PER_TICK_MAX,
  CALLS_PER_TRUNCATED_SEGMENT,
  SYNCS_PER_EVICTION,
  SYNCS_PER_TICK_MAX,
  SYNCS_PER_TRUNCATED_SEGMENT,
  SYNCS_PER_TRUNCATION,
} from './blocking-calls.ts'

function servingNode() {
  const world = new World({ seed: 1 })
  const process = new SimulatedProcess('node-1', world)
  const disk = new MemoryFileSystem()
  const calls = new BlockingCalls(world, process, disk, () => true)
  const block = (kind: 'call' | 'sync', count: number, path = '/data/orders-0'): void => {
    for (let index = 0; index < count; index++) calls.note(kind, path)
  }
  const watch = (parts: object, evictor: object = {}): PartitionLog => {
    const log = Object.assign(parts, { corruption: null }) as PartitionLog
    calls.watch({ logs: () => [log], getOrCreate: () => success(log), trash: { evictor } } as unknown as LogManager)
    return log
  }
  return { world, process, disk, block, watch }
}

const append = (log: PartitionLog): unknown =>
  log.appendAsFollower(buildBatch([{ timestamp: 0, key: null, value: null }]), 0 as LeaderEpoch)

test.each([
  ['sync', 1, 'S17 AppendsNeverSync'],
  ['call', CALLS_PER_BATCH_MAX + 1, 'S17 AppendsNeverSync'],
  ['call', CALLS_PER_BATCH_MAX, undefined],
] as const)('an append that blocks (%s, %i times) violates %s', (kind, count, violation) => {
  const { world, block, watch } = servingNode()
  append(watch({ appendAsFollower: () => block(kind, count) }))
  expect(world.violation?.name).toBe(violation)
})

test('only one append of a log may store a rebuilt transaction index', () => {
  const { world, block, watch } = servingNode()
  const log = watch({ appendAsFollower: () => block('sync', 1, '/data/orders-0/00000000000000000000.txnindex.tmp') })
  append(log)
  expect(world.violation).toBeNull()
  append(log)
  expect(world.violation?.name).toBe('S17 AppendsNeverSync')
})

const shortages = {
  nothing: () => {},
  bytes: (disk: MemoryFileSystem) => disk.otherProgram.takeAll('bytes'),
  inodes: (disk: MemoryFileSystem) => disk.otherProgram.takeAll('inodes'),
  quota: (disk: MemoryFileSystem) => void disk.inject({ operation: 'write', code: 'EDQUOT' }),
}

test.each([
  ['bytes', SYNCS_PER_EVICTION, 0, undefined],
  ['inodes', SYNCS_PER_EVICTION, 0, undefined],
  ['quota', SYNCS_PER_EVICTION, 0, undefined],
  ['nothing', 1, 0, 'S17 AppendsNeverSync'],
  ['bytes', SYNCS_PER_EVICTION + 1, 0, 'S17 AppendsNeverSync'],
  ['bytes', 1, 1, 'S17 AppendsNeverSync'],
] as const)('a disk lacks %s: %i syncs of an eviction and %i of its append violate %s', (lack, syncs, own, name) => {
  const { world, disk, block, watch } = servingNode()
  shortages[lack](disk)
  const evictor = { evictNow: () => block('sync', syncs, '/data/old-0.1f-delete') }
  const appendAsFollower = (): void => {
    evictor.evictNow()
    block('sync', own)
  }
  append(watch({ appendAsFollower }, evictor))
  expect(world.violation?.name).toBe(name)
})

test.each([
  ['sync', SYNCS_PER_TICK_MAX],
  ['call', CALLS_PER_TICK_MAX],
] as const)('each tick has its own limit of the kind %s', (kind, countMax) => {
  const { world, process, block } = servingNode()
  for (let tick = 0; tick < 2; tick++) process.run(() => block(kind, countMax))
  expect(world.violation).toBeNull()
  process.run(() => block(kind, countMax + 1))
  expect(world.violation?.name).toBe('S18 TicksAreShort')
})

test.each([
  [1, 0, undefined],
  [1, 1, 'S18 TicksAreShort'],
  [100, 0, undefined],
  [100, 1, 'S18 TicksAreShort'],
])('a truncation of %i segments with %i syncs too many violates %s', (segments, excess, violation) => {
  const { world, block, watch } = servingNode()
  const log = {
    segmentCount: 200,
    truncateTo: () => {
      log.segmentCount -= segments - 1
      block('sync', SYNCS_PER_TRUNCATION + SYNCS_PER_TRUNCATED_SEGMENT * segments + excess)
    },
  }
  watch(log).truncateTo(0 as Offset)
  expect(world.violation?.name).toBe(violation)
})

test.each([
  [0, 0, undefined],
  [1, 0, 'S18 TicksAreShort'],
  [0, 1, 'S18 TicksAreShort'],
])('a long truncation with %i calls too many, and %i after it, violates %s', (inside, after, violation) => {
  const { world, block, watch } = servingNode()
  const log = {
    segmentCount: 201,
    truncateTo: () => {
      log.segmentCount = 1
      block('call', CALLS_PER_TICK_MAX + CALLS_PER_TRUNCATED_SEGMENT * 200 + inside)
    },
  }
  watch(log).truncateTo(0 as Offset)
  block('call', after)
  expect(world.violation?.name).toBe(violation)
})

test('a tick may not truncate many logs', () => {
  const { world, block, watch } = servingNode()
  const log = watch({ segmentCount: 1, truncateTo: () => block('sync', SYNCS_PER_TRUNCATION) })
  for (let count = 0; count < SYNCS_PER_TICK_MAX / SYNCS_PER_TRUNCATION; count++)
    log.truncateTo(0 as Offset, 'link-rewind')
  expect(world.violation).toBeNull()
  log.truncateTo(0 as Offset, 'link-rewind')
  expect(world.violation?.name).toBe('S18 TicksAreShort')
})
