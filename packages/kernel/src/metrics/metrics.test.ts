import { Gauge, Registry } from 'prom-client'
import { systemScheduler } from '../system-scheduler.ts'
import { createMetrics } from './metrics.ts'

test('counters, gauges and summaries are scraped in Prometheus text format', async () => {
  const metrics = createMetrics()
  const bytes = metrics.counter({ name: 'bytes_in_total', help: 'Bytes.', labels: ['topic'] })
  bytes.child('orders').add(5)
  bytes.child('orders').add()
  metrics.gauge({ name: 'leaders', help: 'Leaders.', labels: ['node'], collect: () => [[3, '1']] })
  const latency = metrics.summary({ name: 'latency_ms', help: 'Latency.', quantiles: [0.5, 0.99] }).child()
  for (let value = 1; value <= 100; value++) latency.observe(value, value)

  const text = await metrics.text()
  expect(text).toContain('# TYPE bytes_in_total counter\nbytes_in_total{topic="orders"} 6')
  expect(text).toContain('leaders{node="1"} 3')
  expect(text).toMatch(/\nlatency_ms\{quantile="0.5"\} 50/)
  expect(text).toMatch(/\nlatency_ms\{quantile="0.50"\} 50/)
  expect(text).toContain('latency_ms_sum 5050')
  expect(text).toContain('latency_ms_count 100')
})

test('label values from clients are escaped', async () => {
  const metrics = createMetrics()
  metrics
    .counter({ name: 'a_total', help: 'A.', labels: ['client'] })
    .child('x"} 1\ny')
    .add()
  expect(await metrics.text()).toContain('a_total{client="x\\"} 1\\ny"} 1')
})

test('rejects a duplicate metric name', () => {
  const metrics = createMetrics()
  metrics.counter({ name: 'a_total', help: 'A.' })
  expect(() => metrics.counter({ name: 'a_total', help: 'A.' })).toThrow('a_total')
})

test('includes the process metrics, except names that promtool rejects', async () => {
  const metrics = createMetrics()
  metrics.includeProcess()
  const text = await metrics.text()
  expect(text).toContain('process_cpu_seconds_total')
  expect(/^process_open_fds [1-9]/m.test(text)).toBe(process.platform === 'linux')
  expect(text).not.toContain('nodejs_active_handles_total')
  expect(text).toContain('nodejs_gc_duration_seconds_count{kind="major"}')
})

test('an untyped metric is exposed with type untyped', async () => {
  const metrics = createMetrics()
  metrics.untyped({ name: 'connection_count', help: 'Connections.', collect: () => [[2]] })
  expect(await metrics.text()).toContain('# TYPE connection_count untyped\nconnection_count 2')
})

test('a removed child is not scraped', async () => {
  const metrics = createMetrics()
  const family = metrics.counter({ name: 'a_total', help: 'A.', labels: ['topic'] })
  family.child('gone').add()
  family.remove('gone')
  expect(await metrics.text()).not.toContain('gone')
})

test('the text is the same as that of prom-client', async () => {
  const [metrics, registry] = [createMetrics(), new Registry()]
  const texts = ['', 'a', 'a\\"b\n', 'žluť 🐦']
  const values = [0, -1.5, 2 ** 53, 1e21, 1e-9, Infinity, -Infinity]
  const samples = texts
    .flatMap((a) => texts.map((b) => [a, b] as const))
    .map(([a, b], index) => [values[index % values.length]!, a, b] as const)
  for (const name of ['one', 'two']) {
    const help = 'A "b" \\ c\nd.'
    metrics.gauge({ name, help, labels: ['a', 'b'], collect: () => samples })
    const gauge = new Gauge({ name, help, labelNames: ['a', 'b'], registers: [registry] })
    for (const [value, a, b] of samples) gauge.set({ a, b }, value)
  }
  expect(await metrics.text()).toBe(await registry.metrics())
})

test.each([
  [1, 20_000],
  [200, 100],
])('a scrape of %d families with %d series each runs in time slices', async (families, series) => {
  let [nowMs, tickMs, longestMs] = [0, 0, 0]
  const soon = (callback: () => void): void => {
    tickMs = nowMs
    systemScheduler.soon(callback)
  }
  const metrics = createMetrics({ ...systemScheduler, monotonicMs: () => nowMs, soon })
  function* collect() {
    for (let index = 0; index < series; index++) {
      nowMs += 0.01
      longestMs = Math.max(longestMs, nowMs - tickMs)
      yield [1, String(index)] as const
    }
  }
  for (let index = 0; index < families; index++)
    metrics.gauge({ name: `family_${index}`, help: 'A.', labels: ['partition'], collect })
  expect((await metrics.text()).match(/^family/gm)).toHaveLength(20_000)
  expect(longestMs).toBeLessThan(20)
})
