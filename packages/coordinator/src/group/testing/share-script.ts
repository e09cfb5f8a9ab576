/**
 * The commands of `testdata/share/*.txt`, which drive share group members against one core. The script plays the share
 * coordinator.
 */
import { ErrorCode, errorName } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import { decodeRecordKey } from '../core/group-records.ts'
import * as operations from '../core/operations/index.ts'
import { shareRecords } from '../core/share/share-records.ts'
import type { ShareGroupChange } from '../core/share/share-records.ts'
import type { PartitionsOfTopics } from '../core/share/state-partitions.ts'
import type { ErrorCodeResult } from '../group-coordinator-api.ts'
import type { ShareGroupHeartbeatResult, ShareStateToForget, TopicPartitionSet } from '../share-groups-api.ts'
import { CoreScript, shownChange, shownNames, shownPartitions } from './core-script.ts'
import type { ScriptRecord, Stored } from './core-script.ts'
import { topicIdOf } from './topics-image.ts'

const GROUP = 'g'

const SHARE_COORDINATOR = 'share coordinator'

export class ShareScript extends CoreScript {
  readonly #epochs = new Map<string, number>()

  protected readonly commands = {
    join: (command: ScriptCommand) =>
      this.#beat(command, { memberEpoch: 0, subscribedTopicNames: command.options.get('topics') ?? ['t'] }),
    beat: (command: ScriptCommand) => {
      const memberEpoch = command.number('epoch', this.#epochs.get(command.positional[0]!) ?? -1)
      return this.#beat(command, { memberEpoch, subscribedTopicNames: command.options.get('topics') ?? null })
    },
    leave: (command: ScriptCommand) => this.#beat(command, { memberEpoch: -1, subscribedTopicNames: null }),
    initialized: (command: ScriptCommand) => {
      return this.ask(
        command,
        '',
        operations.shareStateInitialized,
        { groupId: GROUP, initialized: partitionsOf(command.options) },
        SHARE_COORDINATOR,
      )
    },
    alter: (command: ScriptCommand) => {
      return this.ask(
        command,
        '',
        operations.alterShareOffsets,
        { groupId: GROUP, partitions: partitionsOf(command.options) },
        'admin',
      )
    },
    forget: (command: ScriptCommand) =>
      this.ask(command, '', operations.deleteShareOffsets, { groupId: GROUP, topicNames: command.positional }, 'admin'),
    forgotten: (command: ScriptCommand) => {
      return this.ask(
        command,
        '',
        operations.shareOffsetsDeleted,
        { groupId: GROUP, topicIds: new Set(command.positional.map(topicIdOf)) },
        SHARE_COORDINATOR,
      )
    },
    delete: (command: ScriptCommand) => this.ask(command, '', operations.deleteGroup, { groupId: GROUP }, 'admin'),
    deleted: (command: ScriptCommand) => {
      const errorCode = ErrorCode[(command.positional[0] ?? 'NONE') as keyof typeof ErrorCode]
      return this.ask(command, '', operations.endShareGroup, { groupId: GROUP, errorCode }, 'admin')
    },
    describe: () => this.#describe(),
  }

  #beat(
    command: ScriptCommand,
    said: { readonly memberEpoch: number; readonly subscribedTopicNames: readonly string[] | null },
  ): string {
    const memberId = command.positional[0]!
    return this.ask(command, '', operations.shareGroupHeartbeat, { groupId: GROUP, memberId, rackId: null, ...said })
  }

  #describe(): string {
    const group = this.harness.core.answer(operations.describeShareGroup, { groupId: GROUP })
    if (group.errorCode !== ErrorCode.NONE) return errorName(group.errorCode)
    const members = group.members.map(({ memberId, memberEpoch, assignment }) => {
      return `  ${memberId} epoch=${memberEpoch} [${shownNames(assignment.topicPartitions)}]`
    })
    const { partitions } = this.harness.core.answer(operations.keptShareState, { groupId: GROUP })
    return [
      `${group.groupState} epoch=${group.groupEpoch} assigned=${group.assignmentEpoch} kept [${shownPartitions(partitions)}]`,
      ...members,
    ].join('\n')
  }

  protected renderAnswer(who: string, _call: string, body: unknown): string {
    return `${who} <- ${this.#answer(who, body as ErrorCodeResult)}`
  }

  protected renderRecord({ key, value }: ScriptRecord): string {
    const change = decodeRecordKey(key).kind === 'share' ? shareRecords.changeOf(key, value) : null
    return change === null ? 'append of another kind' : shownChange(change, contentOf)
  }

  #answer(who: string, body: ErrorCodeResult): string {
    if (body.errorCode !== ErrorCode.NONE) return errorName(body.errorCode)
    if ('heartbeatIntervalMs' in body) return this.#formatResponse(who, body as ShareGroupHeartbeatResult)
    if ('shareState' in body)
      return body.shareState === null
        ? 'gone'
        : `to forget [${shownPartitions((body.shareState as ShareStateToForget).partitions)}]`
    if ('partitions' in body) return `to forget [${shownPartitions(body.partitions as TopicPartitionSet)}]`
    return 'stateEpoch' in body ? `state epoch ${body.stateEpoch as number}` : 'NONE'
  }

  #formatResponse(
    who: string,
    { memberEpoch, heartbeatIntervalMs, assignment, stateToInitialize }: ShareGroupHeartbeatResult,
  ): string {
    this.#epochs.set(who, memberEpoch)
    const partitions =
      assignment === null
        ? ''
        : ` [${shownPartitions(new Map(assignment.topicPartitions.map(({ topicId, partitions: numbers }) => [topicId, numbers])))}]`
    const toInitialize =
      stateToInitialize === null
        ? ''
        : `, to initialize [${shownPartitions(stateToInitialize.partitions)}] in epoch ${stateToInitialize.stateEpoch}`
    const added =
      (stateToInitialize?.added.size ?? 0) === 0
        ? ''
        : `, from their start [${shownPartitions(stateToInitialize!.added)}]`
    return `epoch=${memberEpoch}${partitions}${heartbeatIntervalMs === 500 ? ' soon' : ''}${toInitialize}${added}`
  }
}

/** `t=(0,1)` */
function partitionsOf(options: ReadonlyMap<string, readonly string[]>): TopicPartitionSet {
  return new Map(Array.from(options, ([topic, partitions]) => [topicIdOf(topic), partitions.map(Number)]))
}

function contentOf({ kind, value }: Stored<ShareGroupChange>): string {
  switch (kind) {
    case 'epoch':
    case 'target-epoch':
      return String(value.epoch)
    case 'member':
      return value.topicNames.join('+')
    case 'target':
      return `[${shownPartitions(value)}]`
    case 'current':
      return `epoch=${value.memberEpoch} [${shownPartitions(value.assigned)}]`
    case 'state': {
      const { initializing, initialized, deleting } = value
      const named = (topics: PartitionsOfTopics): string =>
        Array.from(topics.values(), ({ name, partitions }) => `${name}:${partitions.join('+')}`).join(' ')
      return `initializing [${named(initializing)}] initialized [${named(initialized)}] deleting [${[...deleting.values()].join(' ')}]`
    }
  }
}
