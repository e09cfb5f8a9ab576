import assert from 'node:assert/strict'
import { ShareConsumer, throwUnlessNone } from '@kavka/client'
import type { ClusterFeature, FeatureBench, Timing } from '../feature.ts'
import { logShapes, sharedLog, until } from '../filled-log.ts'
import { timed } from '../stopwatch.ts'

const GROUP_RESOURCE = 32

export const queues: ClusterFeature = {
  name: 'queues',
  title: 'Acquire and acknowledge records in a share group',
  async measure(bench) {
    const logs = []
    for (const shape of logShapes.toReversed()) logs.push({ shape, ...(await sharedLog(bench, shape)) })
    const timings: Timing[] = []
    for (const { shape, topic, records } of logs) {
      await startAtEarliest(bench, topic)
      const consumer = new ShareConsumer({ 'bootstrap.servers': bench.cluster.bootstrap, 'group.id': topic }, [topic])
      const offsets = new Set<number>()
      const takeUntil = async (count: number): Promise<number> => {
        const before = offsets.size
        while (offsets.size < count)
          await until(`the share group receives records of ${topic}`, async () => {
            const polled = await consumer.poll(1000)
            for (const { offset } of polled) offsets.add(offset)
            return polled.length > 0
          })
        await consumer.commit()
        return offsets.size - before
      }
      try {
        // The first records are the warm-up, and include the join.
        await takeUntil(records / 4)
        assert(offsets.size < records, 'The warm-up took all records; raise --scale')
        timings.push({
          job: `Share group on ${shape.title}, per record`,
          ...(await timed(bench, () => takeUntil(records))),
        })
      } finally {
        await consumer.close()
      }
    }
    return timings
  },
}

async function startAtEarliest({ client }: FeatureBench, group: string): Promise<void> {
  const connection = await client.anyConnection()
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
  const { responses } = await connection.requestInVersion('IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: GROUP_RESOURCE, resourceName: group, configs }],
  })
  throwUnlessNone(responses[0]!.errorCode, responses[0]!.errorMessage)
}
