/** The requests to a consumer instance, in the form in which they are forwarded to the node that runs it. */
import type { OffsetToCommit } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import type { TopicPartition } from '@kavka/protocol'
import type { Format } from '../formats/format.ts'
import type { InstanceSettings, Source } from './instance-state.ts'

export interface Poll {
  readonly name: 'poll'
  readonly timeoutMs: number | null
  readonly bytesMax: number
  /** The formats that the `Accept` header names. Empty if any format is accepted. */
  readonly formats: readonly Format[]
  /** Set for HEAD, which gets the status of a poll but neither confirms nor receives records. */
  readonly isProbe?: boolean
  /** The cursor of the last response that the client has received. */
  readonly cursor?: string | undefined
}

export type InstanceOperation =
  | Poll
  /** Null ends the subscription or assignment. */
  | { readonly name: 'read-from'; readonly source: Source | null }
  | { readonly name: 'subscription' | 'assignments' }
  /** Null commits everything that was delivered. */
  | { readonly name: 'commit'; readonly offsets: readonly OffsetToCommit[] | null }
  | { readonly name: 'committed'; readonly partitions: readonly TopicPartition[] }
  | { readonly name: 'seek'; readonly offsets: readonly OffsetToCommit[] }
  | { readonly name: 'seek-to-time'; readonly partitions: readonly TopicPartition[]; readonly time: number }

export type Operation =
  | InstanceOperation
  | { readonly name: 'create'; readonly settings: InstanceSettings; readonly memberName: string }
  | { readonly name: 'delete' }

export interface InstanceCall {
  readonly kind: 'instance'
  readonly client: HttpClient
  readonly group: string
  readonly instance: string
  readonly operation: Operation
  /** The brokers that were found not to run the REST Proxy, or to be at their limit. */
  readonly skipped: readonly number[]
}

/** Reports whether the records of a poll reached the HTTP client. A reset can revoke the first report. */
export interface DeliveryCall {
  readonly kind: 'delivery'
  readonly ticket: string
  readonly isDelivered: boolean
}
