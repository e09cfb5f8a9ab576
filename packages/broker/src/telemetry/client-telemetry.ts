/**
 * Receives client metrics (KIP-714) and keeps the latest push of each client for `/metrics`. A client uses memory only
 * after it has pushed metrics that a subscription asks for. There is no timer: pushes and scrapes expire old clients.
 */
import { createHash } from 'node:crypto'
import type { MetadataChanges, MetadataImage, MetadataPublisher } from '@kavka/controller'
import type { BrokerConfig, Clock, Logger, Random } from '@kavka/kernel'
import { principalText } from '@kavka/network'
import type { RequestContext } from '@kavka/network'
import { decompress, ErrorCode, uuidFromBytes, ZERO_UUID } from '@kavka/protocol'
import type { Encodable, GetTelemetrySubscriptionsResponse, PushTelemetryRequest, Uuid } from '@kavka/protocol'
import { isOfPartition, LABEL_LENGTH_MAX, seriesOf, withoutPartitionSeries } from './client-series.ts'
import type { ClientSeries } from './client-series.ts'
import { MalformedMetricsError, pointsIn } from './otlp-points.ts'
import { isSubscriptionKey, subscriptionsIn, wantedOf } from './subscriptions.ts'
import type { Subscription, WantedMetrics } from './subscriptions.ts'

/** zstd, lz4, gzip and snappy, in order of preference. */
const COMPRESSION_TYPES: readonly number[] = [4, 3, 1, 2]
const COMPRESSION_RATIO_MAX = 4
const SERIES_PER_CLIENT_MAX = 1_000
const CLIENTS_MAX = 16_384
const KEPT_MS_MIN = 60_000
const KEPT_INTERVALS = 3
const EXPIRY_INTERVAL_MS = 1_000
const NO_SERIES: ReadonlyMap<string, ClientSeries> = new Map()

export interface ClientTelemetryDependencies {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly random: Random
  readonly logger: Logger
  config(): Pick<BrokerConfig, 'telemetryMaxBytes' | 'kavkaTelemetryMaxSeries'>
}

export interface TelemetryClient {
  readonly labels: readonly [clientId: string, clientInstanceId: string, principal: string]
  readonly series: ReadonlyMap<string, ClientSeries>
  readonly subscriptionId: number
  readonly pushedAtMs: number
  readonly expiresAtMs: number
  readonly isTerminated: boolean
}

export class ClientTelemetry implements MetadataPublisher {
  readonly #deps: ClientTelemetryDependencies
  /** Keyed by instance ID and principal, so that one user cannot replace the metrics of another. */
  readonly #clients = new Map<string, TelemetryClient>()
  #subscriptions: readonly Subscription[] = []
  #seriesCount = 0
  #expiredAtMs = -Infinity
  droppedPointsTotal = 0

  constructor(deps: ClientTelemetryDependencies) {
    this.#deps = deps
  }

  get hasSubscriptions(): boolean {
    return this.#subscriptions.length > 0
  }

  clients(): readonly TelemetryClient[] {
    this.#expire()
    return [...this.#clients.values()]
  }

  publish(image: MetadataImage, { configsChanged }: Pick<MetadataChanges, 'configsChanged'>): void {
    if (![...configsChanged].some(isSubscriptionKey)) return
    this.#subscriptions = subscriptionsIn(image, (subscription, pattern) =>
      this.#deps.logger.warn(
        { subscription, pattern },
        `Client metrics subscription ${subscription} matches no client because ${pattern} is not a valid RE2 expression`,
      ),
    )
    if (!this.hasSubscriptions) for (const key of this.#clients.keys()) this.#forget(key)
  }

  subscription(knownId: Uuid, context: RequestContext): Encodable<GetTelemetrySubscriptionsResponse> {
    const clientInstanceId = knownId === ZERO_UUID ? uuidFromBytes(Buffer.from(this.#deps.random.bytes(16))) : knownId
    const wanted = this.#wantedOf(clientInstanceId, context)
    return {
      clientInstanceId,
      subscriptionId: subscriptionIdOf(clientInstanceId, wanted),
      acceptedCompressionTypes: COMPRESSION_TYPES,
      pushIntervalMs: wanted.intervalMs,
      telemetryMaxBytes: this.#deps.config().telemetryMaxBytes,
      // With totals, a counter stays correct if a push is lost or the client moves to another broker.
      deltaTemporality: false,
      requestedMetrics: wanted.metrics,
    }
  }

  /** Returns the error code. */
  push(request: PushTelemetryRequest, context: RequestContext): number {
    const { clientInstanceId, subscriptionId, terminating } = request
    if (clientInstanceId === ZERO_UUID) return ErrorCode.INVALID_REQUEST
    this.#expire()
    const principal = principalText(context.principal)
    const key = `${clientInstanceId} ${principal}`
    const known = this.#clients.get(key)
    const wanted = this.#wantedOf(clientInstanceId, context)
    const nowMs = this.#deps.clock.monotonicMs()
    if (known?.isTerminated === true) return ErrorCode.INVALID_REQUEST
    if (subscriptionId !== subscriptionIdOf(clientInstanceId, wanted)) {
      this.#forget(key)
      return ErrorCode.UNKNOWN_SUBSCRIPTION_ID
    }
    // Clients add up to half an interval of jitter.
    const isEarly = known?.subscriptionId === subscriptionId && nowMs - known.pushedAtMs < wanted.intervalMs / 2
    if (isEarly && !terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED
    const pushed = this.#seriesIn(request, wanted, known)
    if (typeof pushed === 'number') return pushed
    this.#forget(key)
    const series = this.#fit(pushed)
    if (series.size === 0) return ErrorCode.NONE
    const labels = [context.clientId.slice(0, LABEL_LENGTH_MAX), clientInstanceId, principal] as const
    const expiresAtMs = nowMs + Math.max(KEPT_MS_MIN, terminating ? 0 : KEPT_INTERVALS * wanted.intervalMs)
    this.#clients.set(key, {
      labels,
      series,
      subscriptionId,
      pushedAtMs: nowMs,
      expiresAtMs,
      isTerminated: terminating,
    })
    this.#seriesCount += series.size
    return ErrorCode.NONE
  }

  /** Returns an error code if the payload is rejected. */
  #seriesIn(
    { compressionType, metrics }: PushTelemetryRequest,
    wanted: WantedMetrics,
    known: TelemetryClient | undefined,
  ): ReadonlyMap<string, ClientSeries> | number {
    const { telemetryMaxBytes, kavkaTelemetryMaxSeries } = this.#deps.config()
    if (compressionType !== 0 && !COMPRESSION_TYPES.includes(compressionType))
      return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE
    if (metrics.length > telemetryMaxBytes) return ErrorCode.TELEMETRY_TOO_LARGE
    if (metrics.length === 0 || wanted.metrics.length === 0) return NO_SERIES
    const plain = decompress(compressionType, metrics, 2, {
      decompressedBytesMax: COMPRESSION_RATIO_MAX * telemetryMaxBytes,
    })
    if (!plain.ok) return plain.error.kind === 'too-large' ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.INVALID_RECORD
    const previous = known?.series ?? NO_SERIES
    const hasRoom = known !== undefined || this.#clients.size < CLIENTS_MAX
    const room = hasRoom ? kavkaTelemetryMaxSeries : 0
    try {
      const update = seriesOf(pointsIn(plain.value), wanted.metrics, previous, Math.min(room, SERIES_PER_CLIENT_MAX))
      this.droppedPointsTotal += update.droppedCount
      return update.series
    } catch (error) {
      if (error instanceof MalformedMetricsError) return ErrorCode.INVALID_RECORD
      throw error
    }
  }

  /** Applies the broker's limit. The totals of a client displace the series that others have for partitions. */
  #fit(series: ReadonlyMap<string, ClientSeries>): ReadonlyMap<string, ClientSeries> {
    const room = (): number => Math.max(0, this.#deps.config().kavkaTelemetryMaxSeries - this.#seriesCount)
    if (series.size <= room()) return series
    const totals = [...series.values()].filter((one) => !isOfPartition(one)).length
    for (const [key, client] of this.#clients) {
      if (totals <= room()) break
      const kept = withoutPartitionSeries(client.series, totals - room())
      this.#clients.set(key, { ...client, series: kept })
      this.#seriesCount -= client.series.size - kept.size
      this.droppedPointsTotal += client.series.size - kept.size
    }
    this.droppedPointsTotal += Math.max(0, series.size - room())
    return new Map([...series].slice(0, room()))
  }

  #wantedOf(clientInstanceId: Uuid, context: RequestContext): WantedMetrics {
    return wantedOf(this.#subscriptions, {
      client_instance_id: clientInstanceId,
      client_id: context.clientId,
      client_software_name: context.clientSoftware?.name ?? 'unknown',
      client_software_version: context.clientSoftware?.version ?? 'unknown',
      client_source_address: context.clientHost,
      // A connection ID ends in the client's port and a counter.
      client_source_port: /:(\d+)-\d+$/.exec(context.connectionId)?.[1] ?? '',
    })
  }

  #expire(): void {
    const nowMs = this.#deps.clock.monotonicMs()
    if (nowMs - this.#expiredAtMs < EXPIRY_INTERVAL_MS) return
    this.#expiredAtMs = nowMs
    for (const [key, { expiresAtMs }] of this.#clients) if (nowMs >= expiresAtMs) this.#forget(key)
  }

  #forget(key: string): void {
    this.#seriesCount -= this.#clients.get(key)?.series.size ?? 0
    this.#clients.delete(key)
  }
}

/** The ID is the same on every broker, and changes when the client's subscription changes. */
function subscriptionIdOf(clientInstanceId: Uuid, { metrics, intervalMs }: WantedMetrics): number {
  return createHash('sha256')
    .update(JSON.stringify([clientInstanceId, metrics, intervalMs]))
    .digest()
    .readInt32BE()
}
