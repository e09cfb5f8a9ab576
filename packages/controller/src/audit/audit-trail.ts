/**
 * The audit log of changes and denied requests. It is written to Kafka's authorizer logger. Every change is logged. At
 * most ten denials are logged per second, so that clients cannot fill the disk. The number of suppressed denials is
 * also logged.
 */
import { RejectionLog } from '@kavka/kernel'
import type { Clock, Logger } from '@kavka/kernel'
import { apis, ErrorCode } from '@kavka/protocol'
import type { AclOperation, AclResource } from '../metadata/acls/operations.ts'

export const AUDIT_LOGGER = 'kafka.authorizer.logger'

const DENIALS_MAX = 20

const authorizationErrors: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
])

export interface AuditedRequest {
  readonly apiKey: number
  readonly principal: string
  readonly clientId: string
  readonly clientHost: string
}

export class AuditTrail {
  readonly #logger: Logger
  readonly #denialLog: RejectionLog
  readonly #denials = new WeakMap<object, string[]>()

  constructor({ logger, clock }: { readonly logger: Logger; readonly clock: Pick<Clock, 'monotonicMs'> }) {
    this.#logger = logger
    this.#denialLog = new RejectionLog({ logger, clock })
  }

  changed(request: AuditedRequest, things: readonly string[]): void {
    if (things.length > 0) this.#logger.info({ ...described(request), changed: things }, 'changed')
  }

  /**
   * Logs a change whose outcome is unknown because this controller lost leadership. Its successor may commit the change
   * without logging it.
   */
  perhapsChanged(request: AuditedRequest, things: readonly string[]): void {
    if (things.length > 0) this.#logger.info({ ...described(request), changed: things }, 'perhaps changed')
  }

  /** Records a failed authorization check. `request` is any object that identifies the request until it completes. */
  denied(request: object, operation: AclOperation, { type, name }: AclResource): void {
    const lacked = this.#denials.getOrInsert(request, [])
    if (lacked.length < DENIALS_MAX) lacked.push(`${operation} ${type} ${name}`)
  }

  /**
   * Logs the denials only if the response has an authorization error. Without such an error, the failed checks only
   * tested which permissions the client has.
   */
  answered(request: object, factsOf: () => AuditedRequest, errorCodes: Iterable<number>): void {
    const lacked = this.#denials.get(request)
    if (lacked === undefined) return
    for (const code of errorCodes) {
      if (authorizationErrors.has(code)) return this.#denialLog.write({ ...described(factsOf()), lacked }, 'refused')
    }
  }
}

function described({ apiKey, principal, clientId, clientHost }: AuditedRequest): Readonly<Record<string, string>> {
  return { principal, host: clientHost, clientId, request: apis.get(apiKey)?.name ?? String(apiKey) }
}
