/**
 * Without a setting, `min.insync.replicas` is 2 in a cluster of three brokers. Leaders and controllers of all releases
 * must agree on the value (KIP-966), so it is stored as an ordinary cluster-wide config. A topic with fewer than three
 * replicas could not lose one at that minimum, so it has an override of 1 for as long as it needs one.
 */
import type { LogEvent } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { ControllerSettings, DecisionContext } from '../decision.ts'
import {
  clusterOverrides,
  defaultReplicationFactor,
  MIN_INSYNC_REPLICAS,
  topicOverrides,
} from '../effective-configs.ts'
import { hostCount } from '../hosts.ts'
import type { MetadataImage, TopicImage } from '../image.ts'
import type { ConfigRecord, MetadataRecord } from '../records.ts'
import { minIsrCap } from '../started-moves.ts'
import { noteOf, noteRecord, OF_CLUSTER, subjectOf } from './topic-notes.ts'

type Context = Pick<DecisionContext, 'image' | 'settings'>

const DEFAULT_MIN_ISR = 2
export const REPLICAS_MIN = DEFAULT_MIN_ISR + 1

/** The records of a new cluster whose voters are three or more brokers. Other clusters wait for their brokers. */
export function initialMinIsrRecords({ image, settings }: Context): ConfigRecord[] {
  const { processRoles, controllerQuorumVoters } = settings.config
  const expectsBrokers = processRoles.includes('broker') && controllerQuorumVoters.length >= REPLICAS_MIN
  return expectsBrokers && isLeftToCluster(image, settings) ? raisingRecords() : []
}

/** An operator's cluster-wide value is final, even if it equals the stored one. */
export function operatorMinIsrRecords({ image, settings }: Context): ConfigRecord[] {
  const source = noteOf(image, OF_CLUSTER, 'min.isr.source')
  const mayChange = source === 'default' || (source === undefined && settings.isMinIsrUnset === true)
  return mayChange ? [noteRecord(OF_CLUSTER, 'min.isr.source', 'operator')] : []
}

/** Whether a new topic with this many replicas needs an override. */
export function needsLowerMinIsr(image: MetadataImage, replicationFactor: number): boolean {
  return replicationFactor === DEFAULT_MIN_ISR && hasDefault(image)
}

/** Yields the changes that are due. Each is atomic, and is safe once those before it are applied. */
export function* minIsrChanges({ image, settings }: Context): Generator<ConfigRecord[]> {
  const isRaising = isRaiseDue(image, settings)
  const isDefault = isRaising || hasDefault(image)
  let mayRaise = isRaising
  for (const topic of image.topics.byId.values()) {
    const own = topicOverrides(image, topic.name).get(MIN_INSYNC_REPLICAS)
    const isLowered = noteOf(image, topic.id, 'min.isr.lowered') !== undefined
    if (isLowered && own !== '1') yield [noteRecord(topic.id, 'min.isr.lowered', null)]
    else if (isLowered) {
      if (!(isDefault && lacksSpareReplica(image, topic)) && meetsDefault(image, topic))
        yield overrideRecords(topic, null)
    } else if (isDefault && own === undefined) {
      if (lacksSpareReplica(image, topic)) yield overrideRecords(topic, '1')
      else mayRaise &&= meetsDefault(image, topic)
    }
  }
  if (mayRaise) yield raisingRecords()
}

/** The raise changes when writes are rejected, and no operator has asked for it. */
export function* minIsrEvents(records: readonly MetadataRecord[], before: MetadataImage): Iterable<LogEvent> {
  const isRaised = records.some(
    (one) => one.kind === 'config' && subjectOf(one, 'min.isr.source') && one.value === 'default',
  )
  if (!isRaised || !clusterOverrides(before).has(MIN_INSYNC_REPLICAS)) return
  const message =
    `Raised the cluster-wide ${MIN_INSYNC_REPLICAS} from 1 to ${DEFAULT_MIN_ISR}, because it is not set and the cluster has at least ${REPLICAS_MIN} hosts. ` +
    `Topics with fewer than ${REPLICAS_MIN} replicas keep 1. To go back, set it to 1 as a dynamic cluster-wide setting`
  yield { level: 'info', event: 'min-isr-raised', message, fields: { minIsr: DEFAULT_MIN_ISR } }
}

function isLeftToCluster(image: MetadataImage, settings: ControllerSettings): boolean {
  return settings.isMinIsrUnset === true && defaultReplicationFactor(image, settings) >= REPLICAS_MIN
}

/** Without a stored value, the brokers' files apply, and the controller cannot see those. */
function isRaiseDue(image: MetadataImage, settings: ControllerSettings): boolean {
  const isInitial =
    clusterOverrides(image).get(MIN_INSYNC_REPLICAS) === '1' &&
    noteOf(image, OF_CLUSTER, 'min.isr.source') === undefined
  return isInitial && isLeftToCluster(image, settings) && hostCount(image) >= REPLICAS_MIN
}

function hasDefault(image: MetadataImage): boolean {
  const isUnchanged = clusterOverrides(image).get(MIN_INSYNC_REPLICAS) === String(DEFAULT_MIN_ISR)
  return isUnchanged && noteOf(image, OF_CLUSTER, 'min.isr.source') === 'default'
}

/** A single replica needs no override because of the cap, except while a user's reassignment adds another one. */
function lacksSpareReplica(image: MetadataImage, { id, partitions }: TopicImage): boolean {
  return partitions.some((one) => {
    const { replicas, addingReplicas } = one
    if (replicas.length - addingReplicas.length >= REPLICAS_MIN) return false
    return Math.min(replicas.length, minIsrCap(image, id, one)) >= DEFAULT_MIN_ISR
  })
}

/** Whether the default minimum would leave every partition writable. */
function meetsDefault(image: MetadataImage, { id, partitions }: TopicImage): boolean {
  return partitions.every(
    (one) => one.replicas.length === 1 || one.isr.length >= Math.min(DEFAULT_MIN_ISR, minIsrCap(image, id, one)),
  )
}

function overrideRecords({ id, name }: TopicImage, value: '1' | null): ConfigRecord[] {
  return [
    { kind: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: name, name: MIN_INSYNC_REPLICAS, value },
    noteRecord(id, 'min.isr.lowered', value === null ? null : 'true'),
  ]
}

function raisingRecords(): ConfigRecord[] {
  const setting = { resourceType: ConfigResourceType.BROKER, resourceName: '', name: MIN_INSYNC_REPLICAS }
  return [
    { kind: 'config', ...setting, value: String(DEFAULT_MIN_ISR) },
    noteRecord(OF_CLUSTER, 'min.isr.source', 'default'),
  ]
}
