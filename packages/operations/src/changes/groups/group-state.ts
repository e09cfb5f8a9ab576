/** What the changes of a group need to know about it. It uses only Kafka's APIs. */
import { hash } from 'node:crypto'
import {
  BrokerError,
  ClientError,
  describeConsumerGroup,
  describeShareGroup,
  describeStreamsGroup,
  requestClassicGroup,
  throwUnlessNone,
  UnsupportedVersionError,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { counted } from '../../diagnosis/wording.ts'
import type { Refusal, Target } from '../plan.ts'
import type { StoredOffset } from '../../admin/stored-offsets.ts'

export interface StreamsApplication {
  readonly memberHosts: readonly string[]
  readonly inputTopics: readonly string[]
  readonly repartitionTopics: readonly string[]
  readonly changelogTopics: readonly string[]
}

export interface GroupState {
  /** `consumer` includes every classic group. */
  readonly type: 'consumer' | 'share' | 'streams' | 'absent'
  /** Null if the principal may not describe the members' topics. The coordinator still protects an active group. */
  readonly memberCount: number | null
  readonly application: StreamsApplication | null
}

const OTHER_TYPE: readonly number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION]

export async function groupState(client: KafkaClient, id: string): Promise<GroupState> {
  const [share, application, memberCount] = await Promise.all([
    describeShareGroup(client, id).catch((error: unknown) =>
      isTopicDenial(error) ? 'hidden' : nullIfOtherType(error),
    ),
    findApplication(client, id),
    consumerCount(client, id),
  ])
  if (share !== null)
    return { type: 'share', memberCount: share === 'hidden' ? null : share.members.length, application }
  if (application !== null) return { type: 'streams', memberCount: application.memberHosts.length, application }
  if (memberCount === 'absent') return { type: 'absent', memberCount: 0, application }
  return { type: 'consumer', memberCount, application }
}

async function consumerCount(client: KafkaClient, id: string): Promise<number | null | 'absent'> {
  const classic = await requestClassicGroup(client, id)
  if (classic.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) {
    throwUnlessNone(classic.errorCode, classic.errorMessage)
    if (classic.groupState !== 'Dead') return classic.members.length
  }
  try {
    const { state, members } = await describeConsumerGroup(client, id)
    return state === 'Dead' ? 'absent' : members.length
  } catch (error) {
    return isTopicDenial(error) ? null : (nullIfOtherType(error) ?? 'absent')
  }
}

/** Returns null if the ID names no streams group. */
async function findApplication(client: KafkaClient, id: string): Promise<StreamsApplication | null> {
  const group = await describeStreamsGroup(client, id).catch(nullIfOtherType)
  if (group === null) return null
  const parts = group.topology?.subtopologies ?? []
  return {
    memberHosts: group.members.map(({ clientHost }) => clientHost.replace(/^\//, '')),
    inputTopics: parts.flatMap(({ sourceTopics }) => sourceTopics),
    repartitionTopics: parts.flatMap((part) => part.repartitionSourceTopics.map(({ name }) => name)),
    changelogTopics: parts.flatMap((part) => part.stateChangelogTopics.map(({ name }) => name)),
  }
}

export async function stoppedApplication(client: KafkaClient, id: string): Promise<StreamsApplication> {
  const application = await findApplication(client, id)
  if (application === null) {
    throw new ClientError(
      `found no streams group ${id}; see kavka group list. After a reset, the group exists again when the ` +
        'application starts. If the group has expired, delete its internal topics with kavka topic delete',
    )
  }
  const { memberHosts, inputTopics } = application
  if (memberHosts.length > 0) {
    throw new ClientError(
      `application ${id} is running on ${[...new Set(memberHosts)].join(', ')}; stop all instances first. ` +
        'A crashed instance stays in the group until its session expires',
    )
  }
  if (inputTopics.length > 0) return application
  throw new ClientError(`the coordinator did not describe the topics of ${id}; check that its input topics exist`)
}

/** A group has no ID. It counts as changed once it has consumed. */
export function groupTarget(name: string, type: string, offsets: readonly StoredOffset[]): Target {
  const state = JSON.stringify([type, offsets.map(({ topic, partition, offset }) => [topic, partition, offset])])
  return { type: 'group', name, id: hash('sha256', state, 'base64url').slice(0, 22) }
}

export function membersRefusal(group: string, memberCount: number): Refusal {
  const text = `Group ${group} has ${counted(memberCount, 'active member')}: stop its consumers first.`
  return { code: 'NON_EMPTY_GROUP', text }
}

export function absentRefusal(group: string): Refusal {
  return { code: 'GROUP_ID_NOT_FOUND', text: `Group ${group} does not exist.` }
}

function isTopicDenial(error: unknown): boolean {
  return error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
}

function nullIfOtherType(error: unknown): null {
  if (error instanceof UnsupportedVersionError || (error instanceof BrokerError && OTHER_TYPE.includes(error.code)))
    return null
  throw error
}
