/** A broker's client traffic in the last few seconds. All numbers are per second. */
import type { TopicPartition } from './ids.ts'

/** A request costs about as much as this many bytes. */
const REQUEST_BYTES = 4_096

export interface RequestLoad {
  readonly requestsPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
}

export interface ClientLoad extends RequestLoad {
  readonly clientId: string
  readonly user: string
  readonly host: string
}

export interface RecordLoad {
  readonly recordsInPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
}

export type PartitionLoad = TopicPartition & RecordLoad

export type LoadReport =
  /** The request has started the measurement, or it is still running. */
  | { readonly readyInMs: number }
  | {
      /** Null if the principal may not describe the cluster. */
      readonly clients: readonly ClientLoad[] | null
      readonly partitions: readonly PartitionLoad[]
    }

/** Makes the load of many small requests comparable with that of a few large ones. */
export function weightOf(load: RequestLoad | RecordLoad): number {
  const requests = 'requestsPerSecond' in load ? load.requestsPerSecond : 0
  return load.bytesInPerSecond + load.bytesOutPerSecond + REQUEST_BYTES * requests
}
