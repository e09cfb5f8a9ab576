/** Explains the committed records of one operation: broker fencing, leader changes and ISR changes. */
import type { LogEvent } from '@kavka/kernel'
import { ApiKey } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { MetadataImage, PartitionRegistration } from '../metadata/image.ts'
import type { MetadataRecord, PartitionChangeRecord } from '../metadata/records.ts'
import { minIsrEvents } from '../metadata/replication-defaults/default-min-isr.ts'
import type { Verdict } from '../metadata/unclean-recovery/unclean-recovery.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import { placementEvents } from './placement-events.ts'
import { degradationEvents } from './degradation-events.ts'

/** Why the controller runs an operation. */
export interface ChangeCause {
  readonly reason: string
  readonly description: string
}

const LEADER_PROPOSAL = { reason: 'leader-proposal', description: 'the leader proposed a new ISR' }
const REASSIGNMENT = { reason: 'reassignment', description: 'the partition is being reassigned' }
const REPLICA_REPORT = { reason: 'replica-offline', description: 'a broker reported a replica as lost or corrupt' }
const CAUSE_BY_API_KEY = new Map<number, ChangeCause>([
  [ApiKey.AlterPartition, LEADER_PROPOSAL],
  [ApiKey.ElectLeaders, { reason: 'admin-election', description: 'an administrator requested a leader election' }],
  [ApiKey.AlterPartitionReassignments, REASSIGNMENT],
  [ApiKey.AlterPlacement, REASSIGNMENT],
  [ApiKey.AssignReplicasToDirs, REPLICA_REPORT],
  [ApiKey.BrokerRegistration, { reason: 'broker-registration', description: 'the broker registered' }],
  [ApiKey.BrokerHeartbeat, { reason: 'broker-heartbeat', description: 'a broker reported a change of its state' }],
  [ApiKey.UnregisterBroker, { reason: 'broker-unregistered', description: 'an administrator requested it' }],
])

export function causeOfRequest(apiKey: number): ChangeCause {
  return (
    CAUSE_BY_API_KEY.get(apiKey) ?? { reason: 'admin-request', description: 'an administrator changed the metadata' }
  )
}

/** `before` is the image that the operation was decided on. */
export function* metadataEvents(
  records: readonly MetadataRecord[],
  before: MetadataImage,
  cause: ChangeCause,
  verdictOf: (election: PartitionChangeRecord) => Verdict | null,
): Iterable<LogEvent> {
  yield* degradationEvents(records)
  yield* placementEvents(records, before)
  yield* minIsrEvents(records, before)
  const changes = records.flatMap((record) => partitionChangeOf(record, before) ?? [])
  const brokerChanges = records.flatMap((record) => brokerChangeOf(record, before, cause) ?? [])
  for (const change of brokerChanges) yield brokerEvent(change, changes)
  for (const feature of optionalFeatures) yield* feature.events?.(records, before) ?? []
  const ofOperation = causeOfPartitionChanges(records, before, cause)
  for (const change of changes) {
    // A broker reports a verified replica with the same request as a lost one.
    const why = cause === REPLICA_REPORT && change.record.replicas !== null ? REASSIGNMENT : ofOperation
    if (change.leader !== change.previous.leader) yield leaderEvent(change, why, verdictOf(change.record))
    // The partition leader logs the changes that it proposes. Its log line includes the lag, which only the leader
    // knows.
    if (cause !== LEADER_PROPOSAL && removedFromIsr(change).length > 0) yield shrinkEvent(change, why)
  }
}

/** A change of a broker explains the partition changes of the same operation. */
export function causeOfPartitionChanges(
  records: readonly MetadataRecord[],
  before: MetadataImage,
  cause: ChangeCause,
): ChangeCause {
  const [first] = records.flatMap((record) => brokerChangeOf(record, before, cause) ?? [])
  return first === undefined ? cause : { reason: first.event, description: `broker ${first.brokerId} ${first.what}` }
}

interface BrokerChange {
  readonly level: LogEvent['level']
  readonly event: string
  readonly brokerId: NodeId
  readonly what: string
  readonly reason: string
}

function brokerChangeOf(record: MetadataRecord, before: MetadataImage, cause: ChangeCause): BrokerChange | null {
  if (record.kind !== 'register-broker' && record.kind !== 'unregister-broker' && record.kind !== 'broker-change')
    return null
  const { brokerId } = record
  const known = before.brokers.get(brokerId)
  const change = (level: LogEvent['level'], event: string, what: string, reason = cause.reason): BrokerChange => ({
    level,
    event,
    brokerId,
    what,
    reason,
  })
  if (record.kind === 'register-broker') {
    const hasRestarted = known !== undefined && known.incarnationId !== record.incarnationId
    return change('info', 'broker-registered', hasRestarted ? 'registered after a restart' : 'registered')
  }
  if (record.kind === 'unregister-broker')
    return change('info', 'broker-unregistered', 'was unregistered by an administrator')
  if (record.fenced === true) {
    if (known?.inControlledShutdown === true)
      return change('info', 'broker-fenced', 'was fenced at the end of its controlled shutdown', 'controlled-shutdown')
    const why = cause.reason === 'broker-heartbeat' ? 'it asked to be fenced or to shut down' : cause.description
    return change('warn', 'broker-fenced', `was fenced because ${why}`)
  }
  if (record.fenced === false)
    return change('info', 'broker-unfenced', 'was unfenced because it caught up with the metadata log')
  if (record.inControlledShutdown === true) return change('info', 'broker-shutdown', 'began a controlled shutdown')
  if (record.logDirs !== null) return change('warn', 'broker-directory-failed', 'reported a failed log directory')
  if (record.cordonedLogDirs !== null)
    return change(
      'info',
      'broker-directories-cordoned',
      `has ${record.cordonedLogDirs.length} cordoned log directories`,
    )
  return null
}

/** The totals count all partitions, even if the per-partition log lines are suppressed. */
function brokerEvent(
  { level, event, brokerId, what, reason }: BrokerChange,
  changes: readonly PartitionChange[],
): LogEvent {
  const moved = changes.filter(({ leader, previous }) => leader !== previous.leader)
  const offlinePartitions = moved.filter(({ leader }) => leader === null).length
  const leaderChanges = moved.length - offlinePartitions
  const isrShrinks = changes.filter((change) => removedFromIsr(change).length > 0).length
  const effect =
    changes.length === 0
      ? ''
      : `. Partitions with a new leader: ${leaderChanges}, with a smaller ISR: ${isrShrinks}, offline: ${offlinePartitions}`
  const fields = { brokerId, reason, leaderChanges, isrShrinks, offlinePartitions }
  return { level, event, message: `Broker ${brokerId} ${what}${effect}`, fields }
}

interface PartitionChange {
  readonly partition: string
  readonly record: PartitionChangeRecord
  readonly previous: PartitionRegistration
  readonly leader: NodeId | null
  readonly isr: readonly NodeId[]
}

function partitionChangeOf(record: MetadataRecord, before: MetadataImage): PartitionChange | null {
  if (record.kind !== 'partition-change') return null
  const topic = before.topics.byId.get(record.topicId)
  const previous = topic?.partitions[record.partition]
  if (topic === undefined || previous === undefined) return null
  const leader = record.leader === 'unchanged' ? previous.leader : record.leader === 'none' ? null : record.leader
  return { partition: `${topic.name}-${record.partition}`, record, previous, leader, isr: record.isr ?? previous.isr }
}

function removedFromIsr({ previous, isr }: PartitionChange): NodeId[] {
  return previous.isr.filter((id) => !isr.includes(id))
}

function leaderEvent(change: PartitionChange, { reason, description }: ChangeCause, verdict: Verdict | null): LogEvent {
  const { partition, previous, leader, isr } = change
  const fields = {
    partition,
    previousLeader: previous.leader,
    leader,
    leaderEpoch: previous.leaderEpoch + 1,
    isr,
    reason,
  }
  if (leader === null) {
    const message = `Partition ${partition} is offline because no in-sync or eligible replica is available: ${description}`
    return { level: 'warn', event: 'partition-offline', message, fields }
  }
  // Harmless elections have a separate event name, so that they do not use up the log rate limit of elections that lose
  // records.
  if (verdict?.isComplete === true) {
    const message = `Replica ${leader} leads partition ${partition} after an unclean shutdown and has all committed records: ${verdict.description}`
    return { level: 'info', event: 'last-leader-elected', message, fields }
  }
  if (verdict === null && !previous.replicas.includes(leader) && change.record.leaderRecovery === 'recovering') {
    const message = `Partition ${partition} restarts empty on broker ${leader} because an administrator accepted the loss of its replicas on broker ${previous.replicas.join(', ')}`
    return { level: 'warn', event: 'partition-abandoned', message, fields }
  }
  if (verdict !== null) {
    const message = `Unclean leader election for partition ${partition}: replica ${leader} was not in the ISR and became the leader as the most complete online replica; ${verdict.description}. Acknowledged records may be lost`
    return { level: 'warn', event: 'unclean-election', message, fields }
  }
  const message = `Leader of partition ${partition} changed from ${previous.leader ?? 'none'} to ${leader}: ${description}`
  return { level: 'info', event: 'leader-change', message, fields }
}

function shrinkEvent(change: PartitionChange, { reason, description }: ChangeCause): LogEvent {
  const { partition, previous, isr } = change
  const message = `Shrinking ISR from ${previous.isr.join()} to ${isr.join() || 'none'} for partition ${partition}: ${description}`
  const fields = { partition, previousIsr: previous.isr, isr, removed: removedFromIsr(change), reason }
  const isPlanned = reason === 'broker-shutdown' || reason === 'reassignment'
  return { level: isPlanned ? 'info' : 'warn', event: 'isr-shrink', message, fields }
}
