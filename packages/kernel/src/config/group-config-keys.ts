/** The settings of individual groups (`kafka-configs --entity-type groups`). */
import { failure, success } from '../result.ts'
import { parseIsoDuration } from '../units.ts'
import { brokerConfigKeys } from './broker-keys.ts'
import type { BrokerConfig } from './broker-keys.ts'
import { boolean, int, key, long, oneOf } from './config-key.ts'
import type { ConfigKey } from './config-key.ts'

export type NumericBrokerProperty = {
  [Property in keyof BrokerConfig]: BrokerConfig[Property] extends number ? Property : never
}[keyof BrokerConfig]

/** A group setting whose default and limits are broker settings. */
export interface InheritedGroupKey<Property extends NumericBrokerProperty> extends ConfigKey<number> {
  readonly inherits: { readonly value: Property; readonly min: Property | null; readonly max: Property | null }
}

const DEAD_LETTER_TOPIC = /^(?!__|\.{1,2}$)[\w.-]{0,249}$/
const BY_DURATION = 'by_duration:'

export const groupConfigKeys = {
  consumerAssignmentIntervalMs: inherited(
    'groupConsumerAssignmentIntervalMs',
    ['groupConsumerMinAssignmentIntervalMs', 'groupConsumerMaxAssignmentIntervalMs'],
    'Minimum time between two target assignments.',
  ),
  consumerHeartbeatIntervalMs: inherited(
    'groupConsumerHeartbeatIntervalMs',
    ['groupConsumerMinHeartbeatIntervalMs', 'groupConsumerMaxHeartbeatIntervalMs'],
    'Heartbeat interval of the members.',
  ),
  consumerSessionTimeoutMs: inherited(
    'groupConsumerSessionTimeoutMs',
    ['groupConsumerMinSessionTimeoutMs', 'groupConsumerMaxSessionTimeoutMs'],
    'A member that sends no heartbeat for this long is fenced.',
  ),
  deadLetterCopyRecordEnable: boolean('errors.deadletterqueue.copy.record.enable', {
    scope: 'group',
    default: true,
    doc: 'Whether a dead-letter record contains its source record, or only a reference. Set it explicitly to allow copies for readers that lack Read on the source topic.',
  }),
  deadLetterTopicName: matching('errors.deadletterqueue.topic.name', (text) => DEAD_LETTER_TOPIC.test(text), {
    default: '',
    allowed: 'a topic name that does not start with __',
    doc: 'The dead-letter queue (DLQ) of a share group; empty for none.',
  }),
  shareAssignmentIntervalMs: inherited(
    'groupShareAssignmentIntervalMs',
    ['groupShareMinAssignmentIntervalMs', 'groupShareMaxAssignmentIntervalMs'],
    'Minimum time between two target assignments.',
  ),
  shareHeartbeatIntervalMs: inherited(
    'groupShareHeartbeatIntervalMs',
    ['groupShareMinHeartbeatIntervalMs', 'groupShareMaxHeartbeatIntervalMs'],
    'Heartbeat interval of the members.',
  ),
  shareSessionTimeoutMs: inherited(
    'groupShareSessionTimeoutMs',
    ['groupShareMinSessionTimeoutMs', 'groupShareMaxSessionTimeoutMs'],
    'A member that sends no heartbeat for this long is fenced.',
  ),
  shareAutoOffsetReset: matching('share.auto.offset.reset', isOffsetReset, {
    default: 'earliest',
    allowed: 'earliest, latest or by_duration:PnDTnHnMnS',
    doc: 'Where a share group starts to read a partition.',
  }),
  shareDeliveryCountLimit: inherited(
    'groupShareDeliveryCountLimit',
    ['groupShareMinDeliveryCountLimit', 'groupShareMaxDeliveryCountLimit'],
    'Maximum number of delivery attempts for a record. There is no limit unless this setting, the broker setting or a DLQ topic is set.',
  ),
  shareIsolationLevel: oneOf('share.isolation.level', ['read_committed', 'read_uncommitted'], {
    scope: 'group',
    default: 'read_committed',
    doc: 'Whether the group skips the records of aborted transactions.',
  }),
  sharePartitionMaxRecordLocks: inherited(
    'groupSharePartitionMaxRecordLocks',
    ['groupShareMinPartitionMaxRecordLocks', 'groupShareMaxPartitionMaxRecordLocks'],
    'Maximum number of acquired records per partition.',
  ),
  shareRecordLockDurationMs: inherited(
    'groupShareRecordLockDurationMs',
    ['groupShareMinRecordLockDurationMs', 'groupShareMaxRecordLockDurationMs'],
    'How long a member holds the acquisition lock of a record.',
  ),
  shareRenewAcknowledgeEnable: boolean('share.renew.acknowledge.enable', {
    scope: 'group',
    default: true,
    doc: 'Whether members may renew acquisition locks.',
  }),
  streamsAssignmentIntervalMs: inherited(
    'groupStreamsAssignmentIntervalMs',
    ['groupStreamsMinAssignmentIntervalMs', 'groupStreamsMaxAssignmentIntervalMs'],
    'Minimum time between two target assignments.',
  ),
  streamsHeartbeatIntervalMs: inherited(
    'groupStreamsHeartbeatIntervalMs',
    ['groupStreamsMinHeartbeatIntervalMs', 'groupStreamsMaxHeartbeatIntervalMs'],
    'Heartbeat interval of the members.',
  ),
  streamsSessionTimeoutMs: inherited(
    'groupStreamsSessionTimeoutMs',
    ['groupStreamsMinSessionTimeoutMs', 'groupStreamsMaxSessionTimeoutMs'],
    'A member that sends no heartbeat for this long is fenced.',
  ),
  streamsAcceptableRecoveryLag: inherited(
    'groupStreamsAcceptableRecoveryLag',
    [null, null],
    'Maximum changelog lag at which a task may move to its target owner.',
  ),
  streamsInitialRebalanceDelayMs: inherited(
    'groupStreamsInitialRebalanceDelayMs',
    [null, null],
    'How long the first assignment waits for more members.',
  ),
  streamsNumStandbyReplicas: inherited(
    'groupStreamsNumStandbyReplicas',
    [null, 'groupStreamsMaxStandbyReplicas'],
    'Number of standby replicas per task.',
  ),
  streamsNumWarmupReplicas: inherited(
    'groupStreamsNumWarmupReplicas',
    [null, 'groupStreamsMaxWarmupReplicas'],
    'Maximum number of warm-up tasks at one time.',
  ),
  streamsTaskOffsetIntervalMs: inherited(
    'groupStreamsTaskOffsetIntervalMs',
    ['groupStreamsMinTaskOffsetIntervalMs', null],
    'How often members report the offsets of their tasks.',
  ),
} as const

/** The group setting has the name of the broker setting without the `group.` prefix. */
function inherited<Property extends NumericBrokerProperty>(
  value: Property,
  [min, max]: readonly [Property | null, Property | null],
  doc: string,
): InheritedGroupKey<Property> {
  const brokerKey = brokerConfigKeys[value] as ConfigKey<number>
  // The valid range of the broker setting does not apply here. The limits may allow a group to use a higher value than
  // the broker default could have.
  const declare = brokerKey.type === 'LONG' ? long : int
  const name = brokerKey.name.slice('group.'.length)
  return { ...declare(name, { scope: 'group', default: brokerKey.default!, doc }), inherits: { value, min, max } }
}

function matching(
  name: string,
  isValid: (text: string) => boolean,
  spec: { readonly default: string; readonly allowed: string; readonly doc: string },
): ConfigKey<string> {
  return key(name, 'STRING', { ...spec, scope: 'group' }, spec.allowed, String, (text) => {
    return isValid(text.trim()) ? success(text.trim()) : failure(`Value must be ${spec.allowed}`)
  })
}

function isOffsetReset(text: string): boolean {
  if (text.startsWith(BY_DURATION)) return parseIsoDuration(text.slice(BY_DURATION.length), 'plain') !== null
  return text === 'earliest' || text === 'latest'
}
