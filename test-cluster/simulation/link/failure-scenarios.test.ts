/** Scripted scenarios of changes in the source that the standby rejects. */
import { commitOffsets } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { SYNC_MS, withTwoClusters } from './linked-cluster.ts'
import type { LinkedCluster } from './linked-cluster.ts'

async function warningsAfterLoss(source: LinkedCluster, target: LinkedCluster): Promise<string> {
  await target.sleep(SYNC_MS)
  const reconnect = target.disconnect(source)
  await target.restart('kill')
  await target.sleep(4 * SYNC_MS)
  const { warnings } = await target.link('failover', { validateOnly: true })
  reconnect()
  return warnings.join('\n')
}

test('a topic with rejected settings keeps its records and gets new partitions, and a failover names it', () =>
  withTwoClusters({}, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders', { configs: [{ name: 'remote.storage.enable', value: 'true' }] })
    await source.configure('orders', { 'cleanup.policy': 'compact' })
    await source.succeed('CreatePartitions', 3, { topics: [{ name: 'orders', count: 2, assignments: null }] })
    expect(await warningsAfterLoss(source, target)).toMatch(/Topic orders: .* unlimited retention/)
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('-1')
    expect(target.hosts.image.topics.byName.get('orders')!.partitions).toHaveLength(2)
    await source.configure('orders', { 'cleanup.policy': 'delete', 'retention.ms': '900000' })
    await target.until(async () => (await target.linkStatus()).sync?.problems.length === 0)
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('900000')
  }))

test('a failover names a group whose offsets were rejected before the source was lost', () =>
  withTwoClusters({ target: { properties: { 'offset.metadata.max.bytes': '1' } } }, async (source, target) => {
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    await commitOffsets(source.kafka, 'billing', [{ topic: 'orders', partition: 0, offset: 1, metadata: 'long' }])
    expect(await warningsAfterLoss(source, target)).toMatch(/Group billing: At the last contact/)
  }))
