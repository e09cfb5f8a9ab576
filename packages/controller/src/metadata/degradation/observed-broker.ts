/** The input and the result of a comparison of the brokers. */
import type { BrokerHeartbeatRequest, NodeId, Symptom } from '@kavka/protocol'

export type Vitals = NonNullable<BrokerHeartbeatRequest['vitals']>

export interface ObservedBroker {
  readonly id: NodeId
  /** The processes of one host share its faults, so they are not each other's peers. */
  readonly host: number
  /** Null if its heartbeat is overdue. */
  readonly vitals: Vitals | null
  /** The time since its last heartbeat. */
  readonly silentMs: number
  readonly isDemoted: boolean
  readonly isController: boolean
}

export interface Finding extends Symptom {
  /** The peers would do the broker's work better, so a demotion would help. */
  readonly isOutlier: boolean
}
