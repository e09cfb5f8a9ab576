import { success } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { LogManager, PartitionLog } from '@kavka/storage'
import { SimulatedProcess } from '@kavka/testkit'
import { World } from '../../world/world.ts'
import {
  BlockingCalls,
  CALLS_PER_BATCH_MAX,
  CALLS_PER_TICK_MAX,
  SYNCS_PER_TICK_MAX,
  SYNCS_PER_TRUNCATION_COUNTED,
} from './blocking-calls.ts'

function servingNode() {
  const world = new World({ seed: 1 })
  const process = new SimulatedProcess('node-1', world)
  const calls = new BlockingCalls(world, process, () => true)
  const block = (kind: 'call' | 'sync', count: number): void => {
    for (let index = 0; index < count; index++) calls.note(kind, '/data/orders-0')
  }
  return { world, process, calls, block }
}

test.each([
  ['sync', 1, 'S17 AppendsNeverSync'],
  ['call', CALLS_PER_BATCH_MAX + 1, 'S17 AppendsNeverSync'],
  ['call', CALLS_PER_BATCH_MAX, undefined],
] as const)('an append that blocks (%s, %i times) violates %s', (kind, count, violation) => {
  const { world, calls, block } = servingNode()
  const log = { corruption: null, appendAsFollower: () => block(kind, count) } as unknown as PartitionLog
  calls.watch({ logs: () => [log], getOrCreate: () => success(log) } as unknown as LogManager)
  log.appendAsFollower(buildBatch([{ timestamp: 0, key: null, value: null }]), 0 as LeaderEpoch)
  expect(world.violation?.name).toBe(violation)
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

test('a tick may truncate a log of many segments, but not many logs', () => {
  const { world, calls, block } = servingNode()
  const log = { truncateTo: () => block('sync', 2 * SYNCS_PER_TICK_MAX) } as unknown as PartitionLog
  calls.watch({ logs: () => [log], getOrCreate: () => success(log) } as unknown as LogManager)
  for (let count = 0; count < SYNCS_PER_TICK_MAX / SYNCS_PER_TRUNCATION_COUNTED; count++)
    log.truncateTo(0 as Offset, 'link-rewind')
  expect(world.violation).toBeNull()
  log.truncateTo(0 as Offset, 'link-rewind')
  expect(world.violation?.name).toBe('S18 TicksAreShort')
})
