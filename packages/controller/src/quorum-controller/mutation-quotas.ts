/**
 * Enforces `controller_mutation_rate` (KIP-599), the number of partitions per second that a client may create or
 * delete. The active controller counts them for the whole cluster. A request of any size is accepted while the client
 * is within its quota. After that, newer clients get THROTTLING_QUOTA_EXCEEDED, and older clients are only throttled.
 */
import { dropIdle, QuotaShare } from '@kavka/kernel'
import type { Clock, QuotaSharers, SlidingRateOptions } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import { NODE_PRINCIPAL } from '../metadata/access/permissions.ts'
import type { Decision, DecisionContext } from '../metadata/decision.ts'
import { decided } from '../metadata/decision.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { limitInForce } from '../metadata/quotas/limits-in-force.ts'
import type { LimitInForce } from '../metadata/quotas/limits-in-force.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { refusalOfAll } from '../metadata/rejection.ts'
import type { ControllerRequest } from '../ports.ts'

const LIMIT = 'controller_mutation_rate'

type MutationRequest = Pick<ControllerRequest, 'apiKey' | 'apiVersion' | 'body' | 'principal' | 'clientId'>

/** The first version whose clients know THROTTLING_QUOTA_EXCEEDED. */
const refusedFromByApi: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 6],
  [ApiKey.CreatePartitions, 3],
  [ApiKey.DeleteTopics, 5],
])

/** Clients choose their own IDs, so the number of tracked clients is limited. */
const CLIENTS_MAX = 10_000

export class MutationQuotas {
  readonly #options: SlidingRateOptions
  readonly #clock: Clock
  readonly #shares = new Map<string, QuotaShare>()
  /** The throttle time of each request. A request is decided again if the log was full, but is charged only once. */
  readonly #throttledMs = new WeakMap<MutationRequest, number>()

  constructor(options: SlidingRateOptions, dependencies: { readonly clock: Clock }) {
    this.#options = options
    this.#clock = dependencies.clock
  }

  /** Calls `decide` unless the client's quota is exceeded. */
  govern(context: DecisionContext, request: MutationRequest, decide: () => Decision<unknown>): Decision<unknown> {
    const refusedFrom = refusedFromByApi.get(request.apiKey)
    const { image } = context
    if (refusedFrom === undefined || image.clientQuotas.size === 0 || request.principal.startsWith(NODE_PRINCIPAL))
      return decide()
    const client = { user: request.principal.slice(request.principal.indexOf(':') + 1), clientId: request.clientId }
    const limit = limitInForce(image.clientQuotas, LIMIT, client)
    if (limit === null) return decide()
    const share = this.#shareOf(limit)
    const nowMs = this.#clock.monotonicMs()
    const before = this.#throttledMs.get(request)
    if (before === undefined && share.owedMs(nowMs) > 0 && request.apiVersion >= refusedFrom) {
      return decided([], {
        ...refusalOfAll(request, ErrorCode.THROTTLING_QUOTA_EXCEEDED),
        throttleTimeMs: share.take(0, nowMs),
      })
    }
    const decision = decide()
    const throttleTimeMs = before ?? share.take(changedPartitions(decision.records, image), nowMs)
    this.#throttledMs.set(request, throttleTimeMs)
    if (throttleTimeMs === 0) return decision
    return { ...decision, respond: (offset) => ({ ...(decision.respond(offset) as object), throttleTimeMs }) }
  }

  /** Yields the recently used quota shares. */
  *shares(): Iterable<QuotaShare> {
    const nowMs = this.#clock.monotonicMs()
    for (const share of this.#shares.values()) if (!share.isIdle(nowMs)) yield share
  }

  #shareOf({ perSecond, user, clientId }: LimitInForce): QuotaShare {
    const key = JSON.stringify([user, clientId])
    const share = this.#shares.get(key) ?? this.#newShare(key, { limit: LIMIT, user, clientId })
    share.allow(perSecond)
    return share
  }

  #newShare(key: string, sharers: QuotaSharers): QuotaShare {
    dropIdle(this.#shares, (share) => share.isIdle(this.#clock.monotonicMs()))
    if (this.#shares.size >= CLIENTS_MAX) this.#shares.delete(this.#shares.keys().next().value!)
    const share = new QuotaShare(sharers, this.#options)
    this.#shares.set(key, share)
    return share
  }
}

function changedPartitions(records: readonly MetadataRecord[], image: MetadataImage): number {
  return records.reduce((count, record) => {
    if (record.kind === 'partition') return count + 1
    return record.kind === 'remove-topic'
      ? count + (image.topics.byId.get(record.topicId)?.partitions.length ?? 0)
      : count
  }, 0)
}
