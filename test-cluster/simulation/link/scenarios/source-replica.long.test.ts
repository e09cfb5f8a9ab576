/** The source's leader changes, and the new leader has a gap that may hide a tombstone for a copied record. */
import { alterConfigs } from '@kavka/client'
import { ConfigResourceType, nodeId } from '@kavka/protocol'
import { SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const DAY_MS = 86_400_000
const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01', 'min.insync.replicas': '1' }
const SOURCE = { nodeCount: 3, properties: { 'log.cleaner.backoff.ms': '500' } }

interface Situation {
  readonly ageMs: number
  readonly isComplete?: boolean
  readonly changesLeader?: boolean
  readonly settings?: Readonly<Record<string, string>>
  /** The topic is compacted only from the pause on. */
  readonly isCompactedLater?: boolean
}

/** The link pauses in the middle of the topic, or at its end. The source then compacts records that were not copied. */
function withGap(
  { ageMs, isComplete = false, changesLeader = true, settings, isCompactedLater = false }: Situation,
  scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
): Promise<void> {
  return withTwoClusters({ source: SOURCE }, async (source, target) => {
    const timestamp = Math.floor(source.client.process.wallMs()) - ageMs
    await source.createTopic(
      'orders',
      { ...COMPACTED, ...settings, ...(isCompactedLater && { 'cleanup.policy': 'delete' }) },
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
    if (changesLeader) await source.failOver('orders')
    await target.restart('clean')
    await target.link('set', { throttle: 0 })
    await target.link('resume')
    await scenario(source, target)
  })
}

test.each<[string, Situation]>([
  ['old records', { ageMs: 2 * DAY_MS }],
  ['records that are old if their timestamps were ahead', { ageMs: DAY_MS - 1_800_000 }],
  ['a topic whose retention may have been raised', { ageMs: 0, settings: { 'delete.retention.ms': `${30 * DAY_MS}` } }],
  ['a topic whose cleanup policy arrives late', { ageMs: 2 * DAY_MS, isCompactedLater: true }],
])('a first copy of %s stops, and can be copied again from the new leader', (_, situation) =>
  withGap(situation, async (source, target) => {
    expect(source.leaderOf('orders')).toBe(nodeId(3))
    const { reason, message } = await target.untilStopped('orders')
    expect([reason, message]).toEqual(['tombstones', expect.stringContaining('its leader has changed')])
    await target.link('resolve', { choice: 'recopy' })
    await target.untilEqual(source, 'orders')
  }),
)

test.each<[string, Situation]>([
  ['a first copy of recent records', { ageMs: DAY_MS / 2 }],
  ['a first copy from the same leader', { ageMs: 2 * DAY_MS, changesLeader: false }],
  ['a copy that has been complete', { ageMs: 2 * DAY_MS, isComplete: true }],
])('%s continues', (_, situation) =>
  withGap(situation, async (source, target) => {
    await target.untilCopied(source, 'orders')
    expect((await target.records('orders')).length).toBeLessThan(12)
  }),
)

test('a recopy remembers that delete.retention.ms was lower', () =>
  withGap({ ageMs: DAY_MS / 2, settings: { 'delete.retention.ms': '3600000' } }, async (source, target) => {
    await target.untilStopped('orders')
    await source.configure('orders', { 'delete.retention.ms': `${DAY_MS}` })
    await target.link('set', { throttle: 1 })
    await target.link('resolve', { choice: 'recopy' })
    await target.sleep(SYNC_MS)
    expect(await target.records('orders')).toHaveLength(1)
    await source.heal()
    await source.until(() => source.leaderOf('orders') === nodeId(2))
    await target.link('set', { throttle: 0 })
    expect((await target.untilStopped('orders')).reason).toBe('tombstones')
    await target.link('resolve', { choice: 'recopy' })
    await target.untilEqual(source, 'orders')
  }))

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
