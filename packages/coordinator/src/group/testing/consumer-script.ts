/**
 * The commands of `testdata/consumer/*.txt`, which drive consumer protocol members against one core. A member revokes
 * partitions only when the script says so. The member then reports all partitions that it still owns.
 */
import {
  consumerProtocolAssignmentCodec,
  consumerProtocolSubscriptionCodec,
  encodeVersioned,
  ErrorCode,
  errorName,
} from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import type {
  ConsumerGroupHeartbeatResult,
  ErrorCodeResult,
  JoinGroupResult,
  LeaveGroupResult,
  OffsetCommitResult,
  SyncGroupResult,
} from '../group-coordinator-api.ts'
import { decodeAssignment } from '../core/classic/consumer-protocol.ts'
import { consumerRecords } from '../core/consumer/consumer-records.ts'
import type { ConsumerGroupChange } from '../core/consumer/consumer-records.ts'
import { decodeRecordKey } from '../core/group-records.ts'
import * as operations from '../core/operations/index.ts'
import { subscription } from './core-harness.ts'
import { CoreScript, shownChange, shownNames, shownPartitions } from './core-script.ts'
import type { ScriptRecord, Stored } from './core-script.ts'
import { topicIdOf } from './topics-image.ts'

const GROUP = 'g'

interface Consumer {
  memberId: string
  epoch: number
  owned: readonly string[]
}

export class ConsumerScript extends CoreScript {
  readonly #consumers = new Map<string, Consumer>()

  protected readonly commands = {
    join: (command: ScriptCommand) => this.#join(command),
    beat: (command: ScriptCommand) => this.#beat(command),
    leave: (command: ScriptCommand) => {
      return this.ask(command, 'leave', operations.consumerGroupHeartbeat, {
        ...this.#heartbeat(command),
        memberEpoch: command.number('epoch', -1),
      })
    },
    'classic-join': (command: ScriptCommand) => this.#classicJoin(command),
    'classic-sync': (command: ScriptCommand) => this.#classicSync(command),
    'classic-beat': (command: ScriptCommand) =>
      this.ask(command, 'classic-beat', operations.heartbeat, this.#classicMember(command)),
    'classic-leave': (command: ScriptCommand) => {
      const members = command.positional.map((name) => ({
        memberId: this.#consumer(name).memberId,
        groupInstanceId: null,
        reason: null,
      }))
      return this.ask(command, 'classic-leave', operations.leaveGroup, { groupId: GROUP, members })
    },
    commit: (command: ScriptCommand) => this.#commit(command),
    delete: (command: ScriptCommand) =>
      this.ask(command, 'delete', operations.deleteGroup, { groupId: GROUP }, 'admin'),
    describe: () => this.#describe(),
  }

  #heartbeat(command: ScriptCommand) {
    const { memberId, epoch } = this.#consumer(command.positional[0]!)
    return {
      groupId: GROUP,
      memberId: command.option('member') ?? memberId,
      memberEpoch: command.number('epoch', epoch),
      instanceId: command.option('instance'),
      rackId: null,
      rebalanceTimeoutMs: command.number('rebalance', -1),
      subscribedTopicNames: command.options.get('topics') ?? null,
      subscribedTopicRegex: command.option('regex'),
      serverAssignor: command.option('assignor'),
      topicPartitions: null,
      maySee: (topic: string) => !topic.startsWith('secret'),
      knowsAllTopics: true,
    }
  }

  #join(command: ScriptCommand): string {
    const consumer = this.#consumer(command.positional[0]!)
    consumer.owned = []
    const names = command.options.get('topics') ?? (command.option('regex') === null ? ['t'] : null)
    return this.ask(command, 'beat', operations.consumerGroupHeartbeat, {
      ...this.#heartbeat(command),
      memberEpoch: 0,
      rebalanceTimeoutMs: command.number('rebalance', 60_000),
      subscribedTopicNames: names,
      topicPartitions: [],
    })
  }

  /** `owned=t0,t1` reports that the member has revoked all other partitions. */
  #beat(command: ScriptCommand): string {
    const consumer = this.#consumer(command.positional[0]!)
    const owned = command.options.get('owned')
    if (owned !== undefined) consumer.owned = owned.filter((partition) => partition !== '')
    const topicPartitions = owned === undefined ? null : partitionsOf(consumer.owned)
    return this.ask(command, 'beat', operations.consumerGroupHeartbeat, {
      ...this.#heartbeat(command),
      topicPartitions,
    })
  }

  #classicMember(command: ScriptCommand) {
    const { memberId, epoch } = this.#consumer(command.positional[0]!)
    return {
      groupId: GROUP,
      memberId,
      generationId: command.number('generation', epoch),
      groupInstanceId: command.option('instance'),
    }
  }

  /** `assign=(t0,t1)` is the assignment that the only member of a classic group computes for itself. */
  #classicSync(command: ScriptCommand): string {
    const member = this.#classicMember(command)
    const partitions = namedPartitionsOf(command.options.get('assign') ?? [])
    const userData = command.option('user-data')
    const content = { assignedPartitions: partitions, userData: userData === null ? null : Buffer.from(userData) }
    const assignment = encodeVersioned(consumerProtocolAssignmentCodec, content, 0)
    const assignments = partitions.length === 0 ? [] : [{ memberId: member.memberId, assignment }]
    return this.ask(command, 'sync', operations.syncGroup, {
      ...member,
      protocolType: 'consumer',
      protocolName: null,
      assignments,
    })
  }

  /** `owned=(t0,t1)` lists the partitions that a cooperative member still owns. */
  #classicJoin(command: ScriptCommand): string {
    const consumer = this.#consumer(command.positional[0]!)
    const [topics, owned] = [command.options.get('topics') ?? ['t'], command.options.get('owned')]
    const metadata =
      owned === undefined
        ? subscription(topics)
        : encodeVersioned(
            consumerProtocolSubscriptionCodec,
            { topics: [...topics], userData: null, ownedPartitions: namedPartitionsOf(owned) },
            1,
          )
    return this.ask(command, 'join', operations.joinGroup, {
      groupId: GROUP,
      memberId: command.option('member') ?? (consumer.epoch < 0 ? '' : consumer.memberId),
      groupInstanceId: command.option('instance'),
      sessionTimeoutMs: 10_000,
      rebalanceTimeoutMs: command.number('rebalance', 60_000),
      protocolType: 'consumer',
      protocols: [{ name: command.option('protocol') ?? 'range', metadata }],
      reason: null,
    })
  }

  #commit(command: ScriptCommand): string {
    const { memberId, epoch } = this.#consumer(command.positional[0]!)
    return this.ask(command, 'commit', operations.commitOffsets, {
      groupId: GROUP,
      generationIdOrMemberEpoch: command.number('epoch', epoch),
      memberId,
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: (command.options.get('offsets') ?? []).map((partition) => ({
        name: partition.slice(0, 1),
        topicId: topicIdOf(partition.slice(0, 1)),
        partitions: [
          {
            partitionIndex: Number(partition.slice(1)),
            committedOffset: 1,
            committedLeaderEpoch: -1,
            committedMetadata: null,
          },
        ],
      })),
    })
  }

  #consumer(name: string): Consumer {
    return this.#consumers.getOrInsert(name, { memberId: name, epoch: -1, owned: [] })
  }

  #describe(): string {
    const group = this.harness.core.answer(operations.describeConsumerGroup, { groupId: GROUP })
    if (group.errorCode !== ErrorCode.NONE) {
      const classic = this.harness.core.answer(operations.describeGroup, { groupId: GROUP })
      return classic.errorCode === ErrorCode.NONE
        ? `classic ${classic.groupState} [${classic.members.map(({ memberId }) => memberId).join(' ')}]`
        : errorName(group.errorCode)
    }
    const members = group.members.map(({ memberId, memberEpoch, memberType, assignment, targetAssignment }) => {
      const [has, willHave] = [assignment, targetAssignment].map(({ topicPartitions }) => shownNames(topicPartitions))
      return `  ${memberId}${memberType === 0 ? ' (classic)' : ''} epoch=${memberEpoch} [${has}] -> [${willHave}]`
    })
    return [
      `${group.groupState} epoch=${group.groupEpoch} assigned=${group.assignmentEpoch} by ${group.assignorName}`,
      ...members,
    ].join('\n')
  }

  protected renderAnswer(name: string, call: string, body: unknown): string {
    return `${name} <- ${this.#answer(this.#consumer(name), call, body as ErrorCodeResult)}`
  }

  protected renderRecord({ key, value }: ScriptRecord): string {
    const { kind } = decodeRecordKey(key)
    if (kind !== 'consumer') return `append ${kind}${value === null ? ' tombstone' : ''}`
    const change = consumerRecords.changeOf(key, value)
    return change === null ? 'append tombstone of old metadata' : shownChange(change, contentOf)
  }

  #answer(consumer: Consumer, call: string, body: ErrorCodeResult): string {
    if (call === 'commit')
      return (body as unknown as OffsetCommitResult).topics
        .flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode)))
        .join(' ')
    if (call === 'classic-leave')
      return (body as LeaveGroupResult).members.map(({ errorCode }) => errorName(errorCode)).join(' ')
    if (call === 'join') return joined(consumer, body as JoinGroupResult)
    if (body.errorCode !== ErrorCode.NONE) return errorName(body.errorCode)
    if (call === 'sync')
      return `[${(decodeAssignment((body as SyncGroupResult).assignment) ?? []).map(({ topic, partitions }) => `${topic}:${partitions.join('+')}`).join(' ')}]`
    return call === 'classic-beat' || call === 'delete'
      ? 'NONE'
      : formatResponse(consumer, body as ConsumerGroupHeartbeatResult)
  }
}

function joined(consumer: Consumer, { errorCode, memberId, generationId }: JoinGroupResult): string {
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED) consumer.memberId = memberId
  if (errorCode !== ErrorCode.NONE) return errorName(errorCode)
  consumer.epoch = generationId
  return `generation=${generationId}`
}

function formatResponse(
  consumer: Consumer,
  { memberEpoch, heartbeatIntervalMs, assignment }: ConsumerGroupHeartbeatResult,
): string {
  consumer.epoch = memberEpoch
  const partitions = assignment?.topicPartitions.map(({ topicId, partitions: numbers }) => [topicId, numbers] as const)
  return `epoch=${memberEpoch}${partitions === undefined ? '' : ` [${shownPartitions(partitions)}]`}${heartbeatIntervalMs === 500 ? ' soon' : ''}`
}

function partitionsOf(owned: readonly string[]): { topicId: Uuid; partitions: number[] }[] {
  return owned.map((partition) => ({
    topicId: topicIdOf(partition.slice(0, 1)),
    partitions: [Number(partition.slice(1))],
  }))
}

function namedPartitionsOf(names: readonly string[]): { topic: string; partitions: number[] }[] {
  return names.map((partition) => ({ topic: partition.slice(0, 1), partitions: [Number(partition.slice(1))] }))
}

function contentOf({ kind, value }: Stored<ConsumerGroupChange>): string {
  switch (kind) {
    case 'epoch':
    case 'target-epoch':
      return String(value.epoch)
    case 'member':
      return `${value.topicNames.join('+')}${value.topicRegex}`
    case 'target':
      return `[${shownPartitions(value)}]`
    case 'current': {
      const { state, memberEpoch, assigned, pendingRevocation } = value
      const [has, gives] = [assigned, pendingRevocation].map((held) => {
        return shownPartitions(Array.from(held, ([topicId, partitions]) => [topicId, partitions.keys()]))
      })
      return `${state} epoch=${memberEpoch} [${has}]${gives === '' ? '' : ` gives up [${gives}]`}`
    }
    case 'regex':
      return `[${value.topics.join(' ')}]`
  }
}
