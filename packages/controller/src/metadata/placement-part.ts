/** The stored state of placement operations: the intent, the reassignments in flight, and the modes of brokers. */
import { brokerModeRecordCodec, placementMoveRecordCodec, placementOperationRecordCodec } from '@kavka/protocol'
import type {
  BrokerMode,
  BrokerModeRecord,
  NodeId,
  PlacementMoveRecord,
  PlacementOperation,
  PlacementOperationRecord,
  Uuid,
} from '@kavka/protocol'
import type { ImagePart, RecordOfKinds } from './image-part.ts'
import { PersistentMap } from './persistent-map.ts'

export interface StartedMove {
  readonly topicId: Uuid
  readonly partition: number
  /** The target assignment. */
  readonly replicas: readonly number[]
  readonly bytes: number
  /** The broker that rebuilds its replica on another disk. Such a move does not change the assignment. */
  readonly rebuiltOn?: NodeId
}

export interface Placement {
  readonly operation: PlacementOperation | null
  /** Keyed by `moveKey`. */
  readonly moves: PersistentMap<string, StartedMove>
  /** `logDirs` identifies the disks of a decommissioned broker. */
  readonly modes: ReadonlyMap<number, { readonly mode: BrokerMode; readonly logDirs: readonly Uuid[] }>
}

export interface PlacementRecords {
  'placement-operation': PlacementOperationRecord
  'placement-move': PlacementMoveRecord
  'broker-mode': BrokerModeRecord
}

type PlacementRecord = RecordOfKinds<PlacementRecords>

export const placementPart: ImagePart<Placement, PlacementRecords> = {
  empty: { operation: null, moves: PersistentMap.empty(), modes: new Map() },
  records: {
    'placement-operation': {
      codec: placementOperationRecordCodec,
      replay: (placement, record) => ({ ...placement, operation: record.remove ? null : operationOf(record) }),
    },
    'placement-move': {
      codec: placementMoveRecordCodec,
      replay(placement, { topicId, partition, replicas, bytes, remove, rebuiltOn }) {
        const key = moveKey(topicId, partition)
        const { moves } = placement
        const move = {
          topicId,
          partition,
          replicas,
          bytes,
          ...(rebuiltOn < 0 ? {} : { rebuiltOn: rebuiltOn as NodeId }),
        }
        return { ...placement, moves: remove ? moves.delete(key) : moves.set(key, move) }
      },
    },
    'broker-mode': {
      codec: brokerModeRecordCodec,
      replay(placement, { brokerId, mode, logDirs }) {
        const modes = new Map(placement.modes)
        if (mode === null) modes.delete(brokerId)
        else modes.set(brokerId, { mode: mode as BrokerMode, logDirs })
        return { ...placement, modes }
      },
    },
  },
  *snapshot({ operation, moves, modes }) {
    if (operation !== null) yield operationRecord(operation)
    for (const move of moves.values()) yield moveRecord(move)
    for (const [brokerId, { mode, logDirs }] of modes) yield modeRecord(brokerId, mode, logDirs)
  },
}

export function moveKey(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`
}

export function modeOf({ placement }: { readonly placement: Placement }, brokerId: number): BrokerMode | null {
  return placement.modes.get(brokerId)?.mode ?? null
}

export function runningOperation({ placement }: { readonly placement: Placement }): PlacementOperation | null {
  return placement.operation?.state === 'running' ? placement.operation : null
}

export function operationRecord(operation: PlacementOperation, remove = false): PlacementRecord {
  return { kind: 'placement-operation', ...operationOf(operation), remove }
}

export function moveRecord(
  { topicId, partition, replicas, bytes, rebuiltOn }: StartedMove,
  remove = false,
): PlacementRecord {
  return { kind: 'placement-move', topicId, partition, replicas, bytes, remove, rebuiltOn: rebuiltOn ?? -1 }
}

export function modeRecord(brokerId: number, mode: BrokerMode | null, logDirs: readonly Uuid[] = []): PlacementRecord {
  return { kind: 'broker-mode', brokerId, mode, logDirs }
}

/** Copies the declared fields only, because the source may be a record or a client's JSON. */
function operationOf(source: Omit<PlacementOperationRecord, 'remove'>): PlacementOperation {
  return {
    id: source.id,
    type: source.type as PlacementOperation['type'],
    brokers: source.brokers,
    topics: source.topics,
    replicationFactor: source.replicationFactor,
    mayLoseRacks: source.mayLoseRacks,
    keepsController: source.keepsController,
    state: source.state as PlacementOperation['state'],
    isAutomatic: source.isAutomatic,
    brokersDownAtStart: source.brokersDownAtStart,
    throttleBytesPerSecond: source.throttleBytesPerSecond,
    startedAtMs: source.startedAtMs,
    endedAtMs: source.endedAtMs,
    movesDone: source.movesDone,
    bytesDone: source.bytesDone,
  }
}
