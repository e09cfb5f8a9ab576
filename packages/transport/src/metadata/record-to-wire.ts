import type { MetadataRecord, PartitionChangeRecord, PartitionRecord, RegisterBrokerRecord } from '@kavka/controller'
import { encodePartRecord, isPartRecord } from '@kavka/controller'
import { assertNever } from '@kavka/kernel'
import type { NodeId, Uuid } from '@kavka/protocol'
import { legacyHostFeatures, uuidToBytes, ZERO_UUID } from '@kavka/protocol'
import type * as wire from '../gen/metadata.ts'
import { directoryToWire } from './directory-ids.ts'

/** An absent leader means "unchanged" on the wire, so "no leader" needs its own value. */
export const NO_LEADER = -1

type WireRecord = NonNullable<wire.MetadataRecord['record']>

/** Converts a record to the type of the generated codec. */
export function recordToWire(record: MetadataRecord): WireRecord {
  if (isPartRecord(record)) return { kind: 'kafkaRecord', value: { frame: encodePartRecord(record) } }
  switch (record.kind) {
    case 'register-broker':
      return { kind: 'registerBroker', value: registerBroker(record) }
    case 'unregister-broker':
      return { kind: 'unregisterBroker', value: record }
    case 'broker-change':
      return {
        kind: 'brokerChange',
        value: {
          ...record,
          logDirs: record.logDirs === null ? null : { ids: directories(record.logDirs) },
          cordonedLogDirs: record.cordonedLogDirs === null ? null : { ids: directories(record.cordonedLogDirs) },
        },
      }
    case 'unregister-controller':
      return { kind: 'unregisterController', value: record }
    case 'register-controller':
      return { kind: 'registerController', value: { ...record, incarnationId: uuidToBytes(record.incarnationId) } }
    case 'topic':
      return { kind: 'topic', value: { ...record, topicId: uuidToBytes(record.topicId) } }
    case 'partition':
      return { kind: 'partition', value: partition(record) }
    case 'partition-change':
      return { kind: 'partitionChange', value: partitionChange(record) }
    case 'remove-topic':
      return { kind: 'removeTopic', value: { topicId: uuidToBytes(record.topicId) } }
    case 'config':
      return { kind: 'config', value: record }
    case 'feature-level':
      return { kind: 'featureLevel', value: record }
    case 'producer-ids':
      return { kind: 'producerIds', value: record }
    case 'no-op':
      return { kind: 'noOp', value: {} }
    default:
      return assertNever(record)
  }
}

function registerBroker(record: RegisterBrokerRecord): wire.RegisterBrokerRecord {
  return {
    ...record,
    features: [...record.features, ...legacyHostFeatures(record.hostId)],
    brokerEpoch: record.brokerEpoch === 'offset-of-batch' ? null : record.brokerEpoch,
    incarnationId: uuidToBytes(record.incarnationId),
    logDirs: directories(record.logDirs),
    cordonedLogDirs: directories(record.cordonedLogDirs),
  }
}

/** Directories are left out when no replica has one. */
function partition(record: PartitionRecord): wire.PartitionRecord {
  const isSaid = record.directories.some((id) => id !== ZERO_UUID)
  return {
    ...record,
    topicId: uuidToBytes(record.topicId),
    directories: isSaid ? directories(record.directories) : [],
    uncleanEpoch: record.uncleanEpoch ?? null,
    lossyEpoch: record.lossyEpoch ?? null,
    handover: record.handover ?? null,
  }
}

function partitionChange(record: PartitionChangeRecord): wire.PartitionChangeRecord {
  return {
    topicId: uuidToBytes(record.topicId),
    partition: record.partition,
    leader: leaderToWire(record.leader),
    handover:
      record.handover === 'none' ? { successor: null, completesReassignment: false } : (record.handover ?? null),
    isr: list(record.isr),
    elr: list(record.elr),
    lastKnownElr: list(record.lastKnownElr),
    replicas: list(record.replicas),
    addingReplicas: list(record.addingReplicas),
    removingReplicas: list(record.removingReplicas),
    leaderRecovery: record.leaderRecovery,
    isLossless: record.isLossless ?? false,
    directories: record.directories === null ? null : { ids: directories(record.directories) },
  }
}

function leaderToWire(leader: PartitionChangeRecord['leader']): number | null {
  if (leader === 'unchanged') return null
  return leader === 'none' ? NO_LEADER : leader
}

function list(ids: readonly NodeId[] | null): wire.NodeIdList | null {
  return ids === null ? null : { ids }
}

function directories(ids: readonly Uuid[]): Uint8Array[] {
  return ids.map(directoryToWire)
}
