/**
 * Enforces user and client ID quotas on this node. As in Kafka, a request over the quota is still handled immediately.
 * The response carries the throttle time, and the connection is muted for that long.
 */
import { limitInForce } from '@kavka/controller'
import type { ClientLimit, ClientQuotas, QuotaClient } from '@kavka/controller'
import { QuotaShare } from '@kavka/kernel'
import type { Clock, SlidingRateOptions } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'

/** The resources that a request used. */
export interface RequestCost {
  readonly apiKey: number
  readonly requestBytes: number
  readonly replyBytes: number
  /** Time spent on the event loop and on compression threads. */
  readonly busyMs: number
}

export interface RequestQuotasDependencies {
  readonly clock: Clock
  /** Returns the quotas in the current metadata image. */
  readonly quotas: () => ClientQuotas
}

/** The quotas that brokers enforce. The controller enforces the topic mutation quota. */
const LIMITS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
] as const satisfies readonly ClientLimit[]
export type BrokerLimit = (typeof LIMITS)[number]

/** A client's usage tracker for each quota, or null if that quota does not apply. */
type Shares = Readonly<Record<BrokerLimit, QuotaShare | null>>

/** Clients choose their own IDs, so idle entries are evicted above this limit. */
const SHARES_MAX = 10_000

export class RequestQuotas {
  readonly #options: SlidingRateOptions
  readonly #clock: Clock
  readonly #quotas: () => ClientQuotas
  /** The quotas from which the caches below were derived. */
  #known: ClientQuotas
  /** Keyed by client. Cleared when the quotas change. */
  readonly #sharesOf = new Map<string, Shares>()
  /** Keyed by quota type and the entity that shares the quota. */
  readonly #shares = new Map<string, QuotaShare>()

  constructor(options: SlidingRateOptions, { clock, quotas }: RequestQuotasDependencies) {
    this.#options = options
    this.#clock = clock
    this.#quotas = quotas
    this.#known = quotas()
  }

  /** Whether any quota is configured. Without quotas, requests are not counted. */
  get areSet(): boolean {
    return this.#quotas().size > 0
  }

  /** Returns the maximum size of a fetch response for the client, which is its burst quota. */
  replyBytesMax(client: QuotaClient): number {
    return Math.max(1, Math.floor(this.#of(client).consumer_byte_rate?.amountMax ?? Infinity))
  }

  /** Records a completed request and returns the throttle time in milliseconds. */
  charge(client: QuotaClient, { apiKey, requestBytes, replyBytes, busyMs }: RequestCost): number {
    const shares = this.#of(client)
    const nowMs = this.#clock.monotonicMs()
    // A quota of 100 % equals the full time of one event loop. As in Kafka, this throttle time is capped at one quota
    // window.
    const forTimeMs = Math.min(this.#options.windowMs, shares.request_percentage?.take(busyMs / 10, nowMs) ?? 0)
    if (apiKey === ApiKey.Produce) return Math.max(forTimeMs, shares.producer_byte_rate?.take(requestBytes, nowMs) ?? 0)
    if (apiKey === ApiKey.Fetch || apiKey === ApiKey.ShareFetch)
      return Math.max(forTimeMs, shares.consumer_byte_rate?.take(replyBytes, nowMs) ?? 0)
    return forTimeMs
  }

  /**
   * Whether the client is within all of its current quotas. Returns false if a mutation quota applies, because only the
   * controller tracks that one.
   */
  isSettled(client: QuotaClient): boolean {
    const nowMs = this.#clock.monotonicMs()
    if (limitInForce(this.#quotas(), 'controller_mutation_rate', client) !== null) return false
    return Object.values(this.#of(client)).every((share) => share === null || share.owedMs(nowMs) === 0)
  }

  /** The quota that throttles the client longest for this API. Call it after `charge` returned a throttle time. */
  exceededLimit(client: QuotaClient, apiKey: number): BrokerLimit {
    const isFetch = apiKey === ApiKey.Fetch || apiKey === ApiKey.ShareFetch
    if (apiKey !== ApiKey.Produce && !isFetch) return 'request_percentage'
    const byteRate = isFetch ? 'consumer_byte_rate' : 'producer_byte_rate'
    const shares = this.#of(client)
    const nowMs = this.#clock.monotonicMs()
    const forTimeMs = Math.min(this.#options.windowMs, shares.request_percentage?.owedMs(nowMs) ?? 0)
    return shares[byteRate] !== null && shares[byteRate].owedMs(nowMs) >= forTimeMs ? byteRate : 'request_percentage'
  }

  /** Yields the usage trackers that were active recently. */
  *shares(limit: BrokerLimit): Iterable<QuotaShare> {
    const nowMs = this.#clock.monotonicMs()
    for (const share of this.#shares.values()) if (share.limit === limit && !share.isIdle(nowMs)) yield share
  }

  #of(client: QuotaClient): Shares {
    const quotas = this.#quotas()
    if (quotas !== this.#known || this.#sharesOf.size >= SHARES_MAX) this.#forget(quotas)
    const key = JSON.stringify([client.user, client.clientId])
    const known = this.#sharesOf.get(key)
    if (known !== undefined) return known
    const shares = Object.fromEntries(LIMITS.map((limit) => [limit, this.#share(limit, client)])) as unknown as Shares
    this.#sharesOf.set(key, shares)
    return shares
  }

  #share(limit: BrokerLimit, client: QuotaClient): QuotaShare | null {
    const inForce = limitInForce(this.#known, limit, client)
    if (inForce === null) return null
    const { perSecond, user, clientId } = inForce
    const key = JSON.stringify([limit, user, clientId])
    const share = this.#shares.get(key) ?? new QuotaShare({ limit, user, clientId }, this.#options)
    this.#shares.set(key, share)
    share.allow(perSecond)
    return share
  }

  /** Recorded usage still counts after a quota changes. */
  #forget(quotas: ClientQuotas): void {
    const nowMs = this.#clock.monotonicMs()
    this.#known = quotas
    this.#sharesOf.clear()
    for (const [key, share] of this.#shares) if (share.isIdle(nowMs)) this.#shares.delete(key)
  }
}
