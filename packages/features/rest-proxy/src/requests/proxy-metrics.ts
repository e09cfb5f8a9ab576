import type { GaugeSample, Metrics } from '@kavka/kernel'

/** The parts of the REST Proxy update these numbers, and a scrape reads them. */
export class ProxyMetrics {
  readonly produced = { acknowledged: 0, failed: 0 }
  readonly delivered = { consumer: 0, events: 0, jobs: 0, partition: 0 }
  readonly open = { consumer: 0, jobs: 0 }
  takeovers = 0
  bufferedBytes = 0

  constructor(metrics: Metrics) {
    const samples = (counts: Readonly<Record<string, number>>): GaugeSample[] =>
      Object.entries(counts).map(([label, count]) => [count, label])
    metrics.observedCounter({
      name: 'kavka_rest_proxy_produced_records_total',
      help: 'Records that were produced through the REST Proxy, by result.',
      labels: ['result'],
      collect: () => samples(this.produced),
    })
    metrics.observedCounter({
      name: 'kavka_rest_proxy_delivered_records_total',
      help: 'Records that the REST Proxy returned, by API.',
      labels: ['api'],
      collect: () => samples(this.delivered),
    })
    metrics.gauge({
      name: 'kavka_rest_proxy_consumers',
      help: 'Consumer instances and share sessions that run on this node.',
      labels: ['api'],
      collect: () => samples(this.open),
    })
    metrics.observedCounter({
      name: 'kavka_rest_proxy_consumer_failovers_total',
      help: 'Consumer instances that this node resumed after a failover or restart.',
      labels: [],
      collect: (): GaugeSample[] => [[this.takeovers]],
    })
    metrics.gauge({
      name: 'kavka_rest_proxy_buffered_bytes',
      help: 'Bytes of produce requests in flight.',
      labels: [],
      collect: (): GaugeSample[] => [[this.bufferedBytes]],
    })
  }
}
