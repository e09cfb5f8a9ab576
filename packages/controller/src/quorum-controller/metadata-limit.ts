/**
 * Rejects clients' requests that would grow the metadata beyond the memory of this node. Other requests are never
 * checked, so deletions, ISR changes and elections continue at the limit. A replay is not limited either.
 */
import type { Clock } from '@kavka/kernel'
import { ApiKey, ErrorCode, isInternalTopic } from '@kavka/protocol'
import { isOfNode } from '../metadata/access/permissions.ts'
import { decided } from '../metadata/decision.ts'
import type { Decision, DecisionContext } from '../metadata/decision.ts'
import { growthOf, hostedShareOf, imageBytes } from '../metadata/memory-use.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { refusalOfAll } from '../metadata/rejection.ts'
import type { ControllerRequest } from '../ports.ts'

/** The limit of each API, relative to that for new topics. An operator can thus still change settings and access. */
const LIMIT_SHARES: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 1],
  [ApiKey.CreatePartitions, 1],
  [ApiKey.CreateDelegationToken, 1],
  [ApiKey.AlterConfigs, 1.1],
  [ApiKey.IncrementalAlterConfigs, 1.1],
  [ApiKey.AlterClientQuotas, 1.1],
  [ApiKey.AlterUserScramCredentials, 1.1],
  [ApiKey.CreateAcls, 1.1],
])
/** A count scans all metadata. It finds what links, restores and other controllers have added. */
const COUNT_INTERVAL_MS = 60_000

type LimitedRequest = Pick<ControllerRequest, 'apiKey' | 'apiVersion' | 'body' | 'principal'>

export class MetadataLimit {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The last count plus all additions since. */
  #bytes = 0
  #counted = { atMs: -Infinity, hostedShare: 0 }
  /** Without a change since the last count, a rejection needs no new count. */
  #hasChanged = false

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Returns the decision, or its rejection. */
  admit(context: DecisionContext, request: LimitedRequest, decision: Decision<unknown>): Decision<unknown> {
    const admitted = this.#checked(context, request, decision)
    this.#hasChanged ||= admitted.records.length > 0
    return admitted
  }

  #checked(context: DecisionContext, request: LimitedRequest, decision: Decision<unknown>): Decision<unknown> {
    const { image, settings } = context
    const headroom = LIMIT_SHARES.get(request.apiKey)
    if (headroom === undefined || (isOfNode(request) && createsOnlyInternalTopics(decision.records))) return decision
    const bytesMax = settings.metadataBytesMax?.(headroom) ?? Infinity
    if (bytesMax === Infinity) return decision
    const hostedShare = hostedShareOf(image, settings.nodeId)
    const growth = decision.records.reduce((sum, record) => sum + growthOf(record, image, hostedShare), 0)
    if (growth === 0) return decision
    const atMs = this.#clock.monotonicMs()
    const isStale = atMs - this.#counted.atMs >= COUNT_INTERVAL_MS || hostedShare !== this.#counted.hostedShare
    if (isStale || (this.#bytes + growth > bytesMax && this.#hasChanged)) {
      this.#bytes = imageBytes(image, hostedShare)
      this.#counted = { atMs, hostedShare }
      this.#hasChanged = false
    }
    if (this.#bytes + growth <= bytesMax) {
      this.#bytes += growth
      return decision
    }
    const message = `The metadata memory limit is reached: topics, partitions, configs, ACLs, users, quotas and tokens would need ${mebibytes(this.#bytes + growth)}, and node ${settings.nodeId} allows ${mebibytes(bytesMax)}. Groups and schemas share this memory. Delete unused ones, or increase the heap of the nodes`
    return decided([], refusalOfAll(request, ErrorCode.POLICY_VIOLATION, message))
  }
}

function createsOnlyInternalTopics(records: readonly MetadataRecord[]): boolean {
  return records.every((record) => record.kind !== 'topic' || isInternalTopic(record.name))
}

function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`
}
