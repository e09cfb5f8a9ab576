/** The broker reports about placement operations. See `broker-reports.ts`. */
import type { AbandonedPartition, BrokerMode, PlacementOperation } from './placement-commands.ts'

export interface BrokerShare {
  readonly replicas: number
  /** Partitions for which the broker is the preferred leader. */
  readonly leaders: number
  readonly bytes: number
}

export interface PlacementPlanReport {
  readonly brokers: readonly {
    readonly id: number
    readonly rack: string | null
    readonly before: BrokerShare
    readonly after: BrokerShare
  }[]
  readonly moves: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: readonly number[]
    readonly to: readonly number[]
    readonly bytes: number
  }[]
  /** Includes the replicas of a failed disk that are rebuilt on the same broker. */
  readonly diskMoves: readonly {
    readonly broker: number
    readonly topic: string
    readonly partition: number
    readonly from: string
    readonly to: string
    readonly bytes: number
  }[]
  /** The cluster and topic settings that change when the operation completes. A null topic is the cluster. */
  readonly settings: readonly { readonly topic: string | null; readonly name: string; readonly value: string }[]
  /** The bytes that the busiest broker sends or receives. */
  readonly bottleneckBytes: number
  readonly throttleBytesPerSecond: number
  /** False if the operation would also have to wait for reassignments in progress. */
  readonly isSettled: boolean
  /** The reasons why the operation could not complete. */
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
  /** The partitions for the `abandon` command, if the query accepts data loss. `warnings` says what is lost. */
  readonly abandoned?: readonly AbandonedPartition[]
  /** Those of the `warnings` that still matter after the operation has completed. */
  readonly reminders?: readonly string[]
}

export const STALL_REASONS = [
  'broker-down',
  'partition-offline',
  'no-progress',
  'no-destination',
  'other-reassignment',
  'rejected',
] as const

export interface PlacementStall {
  readonly reason: (typeof STALL_REASONS)[number]
  /** The cause and the remedy. */
  readonly message: string
}

export interface PlacementProgress {
  /** Includes the moves in flight. */
  readonly movesLeft: number
  readonly movesInFlight: number
  readonly bytesLeft: number
  /** The bytes that the moves in flight have copied. Absent in 0.7.0 and earlier. */
  readonly bytesInFlight?: number
  readonly secondsLeft: number | null
  readonly stall: PlacementStall | null
}

export interface PlacementStatusReport {
  /** The running operation, or the last one if it ended recently. */
  readonly operation: PlacementOperation | null
  /** Null unless an operation is running and has been planned. */
  readonly progress: PlacementProgress | null
  /** The broker that runs operations. */
  readonly runner: number | null
  readonly modes: readonly { readonly broker: number; readonly mode: BrokerMode }[]
  readonly throttleBytesPerSecond: number
  readonly isContinuous: boolean
}
