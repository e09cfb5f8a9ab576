import { createMetrics, inSlices, systemScheduler } from '@kavka/kernel'
import type { GroupView } from '@kavka/coordinator'
import { registerGroupMetrics } from './group-metrics.ts'
import { snapshotOffsets } from './offset-snapshot.ts'

const group: GroupView = {
  groupId: 'billing',
  type: 'classic',
  state: 'Stable',
  protocolType: 'consumer',
  generationId: 1,
  memberCount: 2,
  subscribedTopics: () => [],
  clients: () => [],
  offsetCount: () => 3,
  offsets: () => [
    ['orders', new Map([7, 30, 5].map((offset, partition) => [partition, { offset, commitTimestampMs: 0 }]))],
  ],
}

test('lag is never negative, and partitions without a known end offset are omitted from series and sums', async () => {
  const metrics = createMetrics()
  const snapshot = await inSlices(systemScheduler, snapshotOffsets({ groups: () => [group], group: () => group }))
  let omitsPartitions = false
  const memory = { bytes: 2_250, bytesMax: 1_000_000, refusedTotal: 3 }
  const source = {
    groups: () => [group],
    memory: () => memory,
    snapshot: () => snapshot,
    omitsPartitions: () => omitsPartitions,
    ends: () => new Map([['orders', [10, 20].map((offset) => ({ offset, gaps: [] }))]]),
  }
  registerGroupMetrics(metrics, source)
  const text = await metrics.text()
  expect(text).toContain('kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="0"} 3')
  expect(text).toContain('kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="1"} 0')
  expect(text).not.toContain('kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="2"}')
  expect(text).toContain('kafka_consumergroup_current_offset{consumergroup="billing",topic="orders",partition="2"} 5')
  expect(text).toContain('kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 3')
  expect(text).toContain('kafka_consumergroup_members{consumergroup="billing"} 2')
  expect(text).toContain('kavka_groups_memory_bytes 2250')
  expect(text).toContain('kavka_groups_refused_total 3')
  expect(text).toContain('kafka_coordinator_group_groupmetadatamanager_numgroupsstable 1')
  expect(text).toContain('kafka_server_group_coordinator_metrics_group_count{protocol="classic"} 1')
  expect(text).toContain('kafka_server_group_coordinator_metrics_consumer_group_count{state="stable"} 0')

  expect(text).toContain('kavka_consumergroup_omitted_offsets 0')

  omitsPartitions = true
  const reduced = await metrics.text()
  expect(reduced).not.toContain('partition=')
  expect(reduced).toContain('kavka_consumergroup_omitted_offsets 3')
  expect(reduced).toContain('kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 3')

  omitsPartitions = false
  metrics.exposePerPartition(() => false)
  const totals = await metrics.text()
  expect(totals).not.toContain('partition=')
  expect(totals).toContain('kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 3')
})
