/** The input and the result of a comparison of the brokers. */
import type { BrokerHeartbeatRequest, NodeId, Symptom } from '@kavka/protocol'

type SentVitals = NonNullable<BrokerHeartbeatRequest['vitals']>
export type Vitals = SentVitals & { readonly work: NonNullable<SentVitals['work']> }

export interface ObservedBroker {
  readonly id: NodeId
  /** The processes of one host share its faults, so they are not each other's peers. */
  readonly host: number
  /** Null if its heartbeat is overdue. */
  readonly vitals: Vitals | null
  /** The time since its last heartbeat. */
  readonly silentMs: number
  /** Work has saturated its event loop within the time that a late share covers. */
  readonly wasSaturated: boolean
  readonly isDemoted: boolean
  readonly isController: boolean
}

export interface Finding {
  readonly symptom: Symptom
  /** `halted` and `slow` call for a demotion, and `halted` cannot wait. A demotion would not help with a `note`. */
  readonly kind: 'halted' | 'slow' | 'note'
}
