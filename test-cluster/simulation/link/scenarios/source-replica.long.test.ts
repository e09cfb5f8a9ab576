/** The source's leader changes, and the new leader has a gap that may hide a tombstone for a copied record. */
import { alterConfigs } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const DAY_MS = 86_400_000
const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01', 'min.insync.replicas': '1' }
const SOURCE = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }

interface Situation {
  readonly ageMs: number
  readonly isComplete?: boolean
  /** The topic is compacted only from the pause on. */
  readonly isCompactedLater?: boolean
}

/** The link pauses in the middle of the topic, or at its end. The source then compacts records that were not copied. */
function withGap(
  { ageMs, isComplete = false, isCompactedLater = false }: Situation,
  scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: SOURCE }, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs()) - ageMs
    await source.createTopic(
      'orders',
      { ...COMPACTED, ...(isCompactedLater && { 'cleanup.policy': 'delete' }) },
      [2, 3],
    )
    for (let index = 0; index < 4; index++) await source.produce('orders', 1, { timestamp, key: `${index}` })
    await target.link('create', { from: source, throttle: isComplete ? 0 : 1 })
    await target.sleep(SYNC_MS)
    await target.link('pause')
    expect((await target.records('orders')).length).toBe(isComplete ? 4 : 1)
    if (isCompactedLater) await source.configure('orders', COMPACTED)
    await source.produce('orders', 8)
    await source.sleep(4 * SYNC_MS)
    await source.failOver('orders')
    await target.restart('clean')
    await target.link('set', { throttle: 0 })
    await target.link('resume')
    await scenario(source, target)
  })
}

test.each<[string, Situation]>([
  ['a first copy of old records', { ageMs: 2 * DAY_MS }],
  ['a first copy whose cleanup policy arrives late', { ageMs: 2 * DAY_MS, isCompactedLater: true }],
  ['a copy that has been complete', { ageMs: 2 * DAY_MS, isComplete: true }],
])('%s continues after a leader change in the source', (_, situation) =>
  withGap(situation, async (source, target) => {
    await target.untilCopied(source, 'orders')
    expect((await target.records('orders')).length).toBeLessThan(12)
    expect((await target.link('verify')).partitions).toMatchObject([{ verdict: 'equal' }])
  }),
)

test.each([2, 3])('a gap on broker 2 is judged by a lower default delete.retention.ms of broker %i', (id) =>
  withTwoClusters({ source: SOURCE }, async (source, target) => {
    await source.fill('orders', 1, COMPACTED, [2])
    await target.follow(source, 'orders')
    for (const node of target.cluster.nodeIds) await target.hosts.stop(node, 'clean')
    await alterConfigs(source.kafka, { type: ConfigResourceType.BROKER, name: `${id}` }, [
      ['log.cleaner.delete.retention.ms', '3000'],
    ])
    await source.produce('orders', 8)
    await source.sleep(4 * SYNC_MS)
    await target.heal()
    expect((await target.untilStopped('orders')).message).toContain('delete.retention.ms (3000)')
  }),
)
