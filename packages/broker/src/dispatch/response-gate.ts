/** Decides whether a response may leave now. A backup delays some responses, and a pending restore withholds others. */
import { ApiKey, ErrorCode, errorCodesIn } from '@kavka/protocol'
import type { Peer } from '@kavka/network'
import type { ApiCall } from './api-call.ts'

export interface ResponseGate {
  /** Resolves when the brokers have agreed on a restore point. Null at any other time. */
  acknowledgmentsResume(): Promise<void> | null
  /** Whether the cluster still lacks the users and ACLs of its restore. */
  isAwaitingRestore(): boolean
}

/** The requests whose response tells a client that its write is stored. The transaction coordinator delays EndTxn. */
const WRITES: ReadonlySet<number> = new Set([
  ApiKey.Produce,
  ApiKey.OffsetCommit,
  ApiKey.ShareAcknowledge,
  ApiKey.ShareFetch,
])

/** Clients treat these errors as fatal, but reconnect after a closed connection. */
const ACCESS_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
])

export const AWAITING_RESTORE =
  'the cluster lacked its users and ACLs before `kavka restore`; the client must reconnect'

/** Without the delay, a restore point could have the client's next write, but not this one. */
export function delayOf(gate: ResponseGate, apiKey: number): Promise<void> | null {
  return WRITES.has(apiKey) ? gate.acknowledgmentsResume() : null
}

/** An authentication that has begun before the restore also fails if it ends after the restore. */
const earlyPeers = new WeakSet<Peer>()

export function noteRequest(gate: ResponseGate, peer: Peer): void {
  if (peer.role === 'broker' && gate.isAwaitingRestore()) earlyPeers.add(peer)
}

/** Whether to close the connection instead. The user of `kavka restore` or of the console needs to see the error. */
export function withholds(peer: Peer, { bound, context }: Pick<ApiCall, 'bound' | 'context'>, body: object): boolean {
  if (!earlyPeers.has(peer) || bound.api.isExtension || context.isFromConsole === true) return false
  return errorCodesIn(body).some((code) => ACCESS_ERRORS.has(code))
}
