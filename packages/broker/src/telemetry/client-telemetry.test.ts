import { gzipSync } from 'node:zlib'
import { emptyImage } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import { seededRandom, silentLogger } from '@kavka/kernel'
import { errorName, ZERO_UUID } from '@kavka/protocol'
import type { PushTelemetryRequest } from '@kavka/protocol'
import { contextOfNode } from '../controller-gateway/controller-gateway.ts'
import { ClientTelemetry } from './client-telemetry.ts'

function field(number: number, ...parts: readonly (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)))
  const { length } = content
  return Buffer.concat([Buffer.from([(number << 3) | 2, (length & 0x7f) | 0x80, length >> 7]), content])
}

/** Encodes `MetricsData` with one metric. With a temporality, it is a monotonic sum. */
function metric(name: string, value: number, temporality?: 1 | 2): Buffer {
  const double = Buffer.from([0x21, 0, 0, 0, 0, 0, 0, 0, 0])
  double.writeDoubleLE(value, 1)
  const point = field(
    1,
    double,
    field(7, field(1, 'topic'), field(2, field(1, 'orders'))),
    field(7, field(1, 'node'), field(2, Buffer.from([0x18, 7]))),
  )
  const data = temporality === undefined ? field(5, point) : field(7, point, Buffer.from([0x10, temporality, 0x18, 1]))
  return field(1, field(2, field(2, field(1, name), data)))
}

function setUp(settings: Readonly<Record<string, string>> = { metrics: 'app.', 'interval.ms': '1000' }) {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs }
  const config = () => ({ telemetryMaxBytes: 1_000, kavkaTelemetryMaxSeries: 3 })
  const telemetry = new ClientTelemetry({ clock, random: seededRandom(1), logger: silentLogger, config })
  const subscribe = (wanted: Readonly<Record<string, string>> | null): void => {
    const configs: MetadataImage['configs'] = new Map(
      wanted === null ? [] : [['16:s', new Map(Object.entries(wanted))]],
    )
    telemetry.publish({ ...emptyImage, configs }, { configsChanged: new Set(['16:s']) })
  }
  const connect = (clientId = 'shop') => {
    const context = { ...contextOfNode('PLAINTEXT'), clientId, connectionId: '127.0.0.1:9092-127.0.0.1:5000-1' }
    const response = telemetry.subscription(ZERO_UUID, context)
    const push = (metrics: readonly Buffer[], change: Partial<PushTelemetryRequest> = {}): string => {
      const request = {
        ...response,
        terminating: false,
        compressionType: 0,
        metrics: Buffer.concat(metrics),
        ...change,
      }
      return errorName(telemetry.push(request as PushTelemetryRequest, context))
    }
    return { response, push }
  }
  subscribe(settings)
  return {
    clock,
    telemetry,
    subscribe,
    connect,
    series: () => telemetry.clients().flatMap((one) => [...one.series.values()]),
  }
}

test('subscribed gauges and sums become series, and deltas add up', () => {
  const { clock, connect, series } = setUp()
  const { push } = connect()
  const metrics = [metric('app.lag', 1.5), metric('app.sent', 4, 2), metric('app.errors', 1, 1), metric('other', 9)]
  expect(push(metrics)).toBe('NONE')
  clock.nowMs = 1_000
  expect(push([gzipSync(Buffer.concat(metrics))], { compressionType: 1 })).toBe('NONE')
  expect(series()).toEqual([
    { isCounter: false, labels: ['app.lag', 'orders', '', 'node=7'], value: 1.5 },
    { isCounter: true, labels: ['app.sent', 'orders', '', 'node=7'], value: 4 },
    { isCounter: true, labels: ['app.errors', 'orders', '', 'node=7'], value: 2 },
  ])
})

test('a client must match every selector completely', () => {
  const { connect } = setUp({
    metrics: '*,app.',
    'interval.ms': '500',
    match: 'client_id=shop.*,client_source_port=5000',
  })
  expect(connect('shop-1').response).toMatchObject({ requestedMetrics: ['*'], pushIntervalMs: 500 })
  expect(connect('workshop').response).toMatchObject({ requestedMetrics: [], pushIntervalMs: 300_000 })
})

test('the series limit holds across clients, and a silent client frees its share', () => {
  const { clock, telemetry, connect, series } = setUp()
  const metrics = [metric('app.a', 1), metric('app.b', 1)]
  for (let client = 0; client < 3; client++) connect().push(metrics)
  expect([series().length, telemetry.clients().length, telemetry.droppedPointsTotal]).toEqual([3, 2, 3])
  clock.nowMs = 60_000
  connect().push(metrics)
  expect(series()).toHaveLength(2)
})

test('totals are kept before the series of partitions, also those of other clients', () => {
  const { connect, series } = setUp()
  const gauge = (name: string, ...attributes: Buffer[]) =>
    field(
      1,
      field(2, field(2, field(1, name), field(5, field(1, Buffer.from([0x21, ...Buffer.alloc(8)]), ...attributes)))),
    )
  const lagOf = (id: string) => gauge('app.lag', field(7, field(1, 'partition'), field(2, field(1, id))))
  const names = () => series().map(({ labels }) => labels[0] + labels[2])
  connect().push([lagOf('0'), lagOf('1'), lagOf('2'), gauge('app.first')])
  expect(names()).toEqual(['app.first', 'app.lag0', 'app.lag1'])
  connect().push([lagOf('3'), gauge('app.second')])
  expect(names()).toEqual(['app.first', 'app.lag0', 'app.second'])
})

test('invalid pushes get the errors of Kafka', () => {
  const { telemetry, subscribe, connect } = setUp()
  const { push } = connect()
  const metrics = [metric('app.a', 1)]
  expect(push(metrics, { clientInstanceId: ZERO_UUID })).toBe('INVALID_REQUEST')
  expect(push(metrics, { compressionType: 9 })).toBe('UNSUPPORTED_COMPRESSION_TYPE')
  expect(push([Buffer.alloc(1_001)])).toBe('TELEMETRY_TOO_LARGE')
  expect(push([gzipSync(Buffer.alloc(100_000))], { compressionType: 1 })).toBe('TELEMETRY_TOO_LARGE')
  expect(push([metrics[0]!.subarray(0, 20)])).toBe('INVALID_RECORD')
  expect([push(metrics), push(metrics)]).toEqual(['NONE', 'THROTTLING_QUOTA_EXCEEDED'])
  expect([push(metrics, { terminating: true }), push(metrics)]).toEqual(['NONE', 'INVALID_REQUEST'])
  subscribe(null)
  expect([push(metrics), telemetry.clients(), telemetry.hasSubscriptions]).toEqual([
    'UNKNOWN_SUBSCRIPTION_ID',
    [],
    false,
  ])
})
