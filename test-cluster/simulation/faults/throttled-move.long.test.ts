/** Partitions of different sizes get a third replica under one low throttle, while clients write to them. */
import { ApiKey } from '@kavka/protocol'
import { withThreeNodes } from './sick-node-scene.ts'

const BATCH_BYTES = 100_000
const BATCHES = { small: 3, medium: 12, large: 30 }
const MOVED = Object.keys(BATCHES)
const BYTES_PER_SECOND = 200_000

test.each([['leader'], ['follower'], ['leader', 'follower']].map((sides) => ({ sides })))(
  'a move with a throttle on $sides delays no write, demotes no broker and keeps its rate',
  ({ sides }) =>
    withThreeNodes(async (scene) => {
      const { test } = scene
      for (const [name, count] of Object.entries(BATCHES)) {
        const throttled = Object.fromEntries(sides.map((side) => [`${side}.replication.throttled.replicas`, '*']))
        await test.createTopic(name, throttled, [1, 2])
        await test.produce(name, count, { valueBytes: BATCH_BYTES })
      }
      for (const side of sides)
        await test.configure(null, { [`${side}.replication.throttled.rate`]: String(BYTES_PER_SECOND) })
      const topics = MOVED.map((name) => ({ name, partitions: [{ partitionIndex: 0, replicas: [1, 2, 3] }] }))
      const startMs = test.world.nowMs
      await test.ask(1, ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs: 5_000 })
      const isMoved = (name: string) => test.hosts.image.topics.byName.get(name)!.partitions[0]!.isr.length === 3
      while (!MOVED.every(isMoved)) {
        expect(await scene.write(500, { names: MOVED, pauseMs: 50 })).toBeLessThan(250)
        expect(scene.degraded).toEqual([])
        expect(test.world.nowMs - startMs).toBeLessThan(30_000)
      }
      // A follower cannot stop the frames that are already in flight.
      if (sides.includes('leader')) expect(test.world.nowMs - startMs).toBeGreaterThan(12_000)
    }),
)
