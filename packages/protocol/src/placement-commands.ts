/** The commands of AlterPlacement, which controls placement operations such as a rebalance or a decommission. */
import type { AlterPlacementRequest } from './gen/index.ts'
import type { Uuid } from './ids.ts'
import type { Encodable } from './wire/codec.ts'

const INT16_MAX = 2 ** 15 - 1
const INT32_MAX = 2 ** 31 - 1

/**
 * `drain` empties the cordoned directories of brokers. `rebuild` replaces the replicas of brokers that are down, and
 * those on the failed disks of brokers that are running.
 */
const TYPES = ['rebalance', 'decommission', 'drain', 'rebuild', 'replication-factor'] as const
const KINDS = [
  'start',
  'cancel',
  'abandon',
  'throttle',
  'recommission',
  'maintenance',
  'step',
  'complete',
  'forget',
] as const

export interface PlacementIntent {
  readonly type: (typeof TYPES)[number]
  /** For `decommission`, `drain` and `rebuild`. */
  readonly brokers: readonly number[]
  /** For `replication-factor`. Null selects every topic and also sets the defaults for new topics. */
  readonly topics: readonly string[] | null
  readonly replicationFactor: number
  readonly mayLoseRacks: boolean
  /** Whether a decommissioned node stays in the controller quorum. */
  readonly keepsController: boolean
}

export interface PlacementOperation extends PlacementIntent {
  /** Later operations have higher IDs. */
  readonly id: number
  readonly state: 'running' | 'completed' | 'cancelled'
  /** Started by continuous rebalancing. */
  readonly isAutomatic: boolean
  /** The operation does not wait for these brokers. */
  readonly brokersDownAtStart: readonly number[]
  /** 0 means that `kavka.rebalance.throttle.bytes.per.second` applies. */
  readonly throttleBytesPerSecond: number
  readonly startedAtMs: number
  /** -1 while the operation is running. */
  readonly endedAtMs: number
  readonly movesDone: number
  readonly bytesDone: number
}

export type BrokerMode = 'maintenance' | 'decommissioning' | 'decommissioned'

/** The command of the broker that runs the operation. The controller also records the moves that have ended. */
export interface PlacementStep {
  readonly kind: 'step'
  readonly operationId: number
  /** A move is skipped unless the partition still has the replicas in `from`. */
  readonly start: readonly {
    readonly topicId: Uuid
    readonly partition: number
    readonly from: readonly number[]
    readonly to: readonly number[]
    readonly bytes: number
    /** Instead of a reassignment: the replica of a failed disk starts empty in another directory of its broker. */
    readonly rebuild?: { readonly broker: number; readonly directory: Uuid } | null
  }[]
  readonly abort: readonly { readonly topicId: Uuid; readonly partition: number }[]
  readonly diskMovesDone: number
  readonly diskBytesDone: number
}

/** A partition whose records are given up. It restarts empty on the brokers in `to`. */
export interface AbandonedPartition {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
  readonly from: readonly number[]
  readonly to: readonly number[]
}

export type PlacementCommand =
  | { readonly kind: 'start'; readonly intent: PlacementIntent; readonly throttleBytesPerSecond: number }
  /** With an `operationId` other than -1, another operation is not cancelled. */
  | { readonly kind: 'cancel'; readonly operationId?: number }
  /** Needs a running decommission of the brokers in `from`. */
  | { readonly kind: 'abandon'; readonly partitions: readonly AbandonedPartition[] }
  | { readonly kind: 'throttle'; readonly throttleBytesPerSecond: number }
  | { readonly kind: 'recommission'; readonly brokers: readonly number[] }
  | { readonly kind: 'maintenance'; readonly broker: number; readonly isOn: boolean; readonly isForced: boolean }
  | PlacementStep
  /** `brokers` are those of the operation as the runner knew it. */
  | { readonly kind: 'complete'; readonly operationId: number; readonly brokers: readonly number[] }
  /** Removes an operation that has ended from the metadata. */
  | { readonly kind: 'forget'; readonly operationId: number }

export function placementIntent(fields: Partial<PlacementIntent> & Pick<PlacementIntent, 'type'>): PlacementIntent {
  return { brokers: [], topics: null, replicationFactor: 0, mayLoseRacks: false, keepsController: false, ...fields }
}

/** The `min.insync.replicas` closest to `current` that needs two replicas and still allows one to fail, if possible. */
export function minIsrFor(replicationFactor: number, current: number): number {
  return replicationFactor < 3 ? 1 : Math.min(Math.max(current, 2), replicationFactor - 1)
}

export function placementRequest({ kind, ...fields }: PlacementCommand): Encodable<AlterPlacementRequest> {
  return { [kind]: fields }
}

/** Returns null unless the request has exactly one command, and that command is well-formed. */
export function placementCommandIn(request: AlterPlacementRequest): PlacementCommand | null {
  const [kind, ...others] = KINDS.filter((one) => request[one])
  if (kind === undefined || others.length > 0) return null
  const command = { kind, ...request[kind] } as PlacementCommand
  return isWellFormedCommand(command) ? command : null
}

export function isPlacementIntent(value: unknown): value is PlacementIntent {
  if (typeof value !== 'object' || value === null) return false
  const { type, brokers, topics, replicationFactor, mayLoseRacks, keepsController } = value as PlacementIntent
  return (
    TYPES.includes(type) &&
    areIds(brokers) &&
    (topics === null || (Array.isArray(topics) && topics.every((name) => typeof name === 'string'))) &&
    isCount(replicationFactor, INT16_MAX) &&
    (type !== 'replication-factor' || replicationFactor > 0) &&
    typeof mayLoseRacks === 'boolean' &&
    typeof keepsController === 'boolean'
  )
}

export function isWellFormedCommand(command: PlacementCommand): boolean {
  switch (command.kind) {
    case 'start':
      return isPlacementIntent(command.intent) && isCount(command.throttleBytesPerSecond)
    case 'throttle':
      return isCount(command.throttleBytesPerSecond)
    case 'recommission':
      return areIds(command.brokers)
    case 'abandon':
      return command.partitions.every(
        ({ topicId, partition, from, to }) =>
          typeof topicId === 'string' && isCount(partition) && areIds(from) && areIds(to),
      )
    case 'maintenance':
      return areIds([command.broker]) && typeof command.isOn === 'boolean' && typeof command.isForced === 'boolean'
    case 'cancel':
    // The controller accepts the remaining commands only from nodes.
    case 'step':
    case 'complete':
    case 'forget':
      return true
    default:
      return false
  }
}

function isCount(value: number, max = Number.MAX_SAFE_INTEGER): boolean {
  return Number.isInteger(value) && value >= 0 && value <= max
}

function areIds(ids: readonly number[]): boolean {
  return Array.isArray(ids) && ids.every((id: number) => isCount(id, INT32_MAX))
}
