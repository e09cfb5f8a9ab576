/** Metrics of the memory for requests and responses. Kafka has a pool for requests only. */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { MemoryPool, MemoryPools } from '@kavka/network'

export function registerMemoryPoolMetrics(metrics: Metrics, { requests, responses }: MemoryPools): void {
  metrics.gauge({
    name: 'kafka_network_socketserver_memorypoolavailable',
    help: 'Available bytes of queued.max.request.bytes.',
    collect: () => [[availableOf(requests)]],
  })
  metrics.gauge({
    name: 'kafka_network_socketserver_memorypoolused',
    help: 'Bytes of requests that are being read or processed.',
    collect: () => [[requests.totals.usedBytes]],
  })
  const perPool = (name: string, help: string, valueOf: (pool: MemoryPool) => number) => ({
    name: `kavka_network_memory_pool_${name}`,
    help,
    labels: ['pool'],
    collect: (): GaugeSample[] => [
      [valueOf(requests), 'request'],
      [valueOf(responses), 'response'],
    ],
  })
  metrics.gauge(perPool('used_bytes', 'Bytes that connections hold in the pool.', ({ totals }) => totals.usedBytes))
  metrics.gauge(perPool('available_bytes', 'Bytes that can still be reserved.', availableOf))
  metrics.gauge(perPool('waiting_requests', 'Requests that wait for memory.', ({ waiting }) => waiting))
  metrics.observedCounter(
    perPool(
      'depleted_seconds_total',
      'Time in which requests waited for memory.',
      ({ totals }) => totals.depletedMs / 1_000,
    ),
  )
  metrics.observedCounter(
    perPool(
      'evictions_total',
      'Stalled connections that were closed to free memory.',
      ({ totals }) => totals.evictions,
    ),
  )
}

function availableOf({ availableBytes }: MemoryPool): number {
  return Math.min(availableBytes, Number.MAX_SAFE_INTEGER)
}
