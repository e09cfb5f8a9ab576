/**
 * The commands of `testdata/streams/*.txt`, which drive Kafka Streams threads against one core. A thread revokes tasks
 * only when the script says so, and then reports its tasks.
 */
import { ErrorCode, errorName, streamsGroupHeartbeatRequestCodec } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import type { OffsetCommitResult } from '../group-coordinator-api.ts'
import type { StreamsGroupHeartbeatResult, StreamsGroupHeartbeatInput } from '../streams-groups-api.ts'
import { decodeRecordKey } from '../core/group-records.ts'
import * as operations from '../core/operations/index.ts'
import { streamsRecords } from '../core/streams/streams-records.ts'
import type { StreamsGroupChange } from '../core/streams/streams-records.ts'
import { namedTasks, partsOf, tasksOf } from '../core/streams/tasks.ts'
import type { TaskId, TaskRole } from '../core/streams/tasks.ts'
import type { Topology } from '../core/streams/topology/topology.ts'
import { CoreScript, numbersOf, shownChange } from './core-script.ts'
import type { ScriptRecord, Stored } from './core-script.ts'
import { topicIdOf } from './topics-image.ts'

const GROUP = 'app'

interface Thread {
  epoch: number
  endpointEpoch: number
}

const changelog = {
  name: 'app-counts-changelog',
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
}
const repartition = { name: 'app-keys-repartition', partitions: 0, replicationFactor: 0, topicConfigs: [] }
const whole = { sourceTopicRegex: [], copartitionGroups: [] }

/** A topology that repartitions `words` and then counts them. */
const counting: Topology['subtopologies'] = [
  {
    ...whole,
    subtopologyId: '0',
    sourceTopics: ['words'],
    stateChangelogTopics: [],
    repartitionSinkTopics: [repartition.name],
    repartitionSourceTopics: [],
  },
  {
    ...whole,
    subtopologyId: '1',
    sourceTopics: [],
    stateChangelogTopics: [changelog],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [repartition],
  },
]
/** A topology that counts `words` without repartitioning. */
const plain: Topology['subtopologies'] = [
  {
    ...whole,
    subtopologyId: '0',
    sourceTopics: ['words'],
    stateChangelogTopics: [changelog],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
  },
]

export class StreamsScript extends CoreScript {
  readonly #threads = new Map<string, Thread>()

  protected readonly commands = {
    settings: ({ options }: ScriptCommand) => {
      const changed = Object.fromEntries(
        Object.entries(numbersOf(options)).map(([key, value]) => [`groupStreams${key}`, value]),
      )
      this.harness.defaults = { ...this.harness.defaults, ...changed }
      return ''
    },
    /** `keys` and `counts` are short names of the internal topics. */
    topics: ({ options }: ScriptCommand) => {
      const own: Record<string, string> = { keys: repartition.name, counts: changelog.name }
      return this.changeTopics(
        Object.fromEntries(Object.entries(numbersOf(options)).map(([name, count]) => [own[name] ?? name, count])),
      )
    },
    /** `0=5 1=0` sets the record count of each local changelog partition. */
    changelogs: ({ options }: ScriptCommand) => {
      for (const [partition, count] of Object.entries(numbersOf(options)))
        this.harness.emptyLogs.set(`${changelog.name}-${partition}`, count === 0)
      return ''
    },
    join: (command: ScriptCommand) => this.#join(command),
    beat: (command: ScriptCommand) =>
      this.ask(command, 'beat', operations.streamsGroupHeartbeat, this.#heartbeat(command)),
    leave: (command: ScriptCommand) => {
      return this.ask(command, 'leave', operations.streamsGroupHeartbeat, {
        ...this.#heartbeat(command),
        memberEpoch: command.number('epoch', -1),
      })
    },
    commit: (command: ScriptCommand) => this.#commit(command),
    delete: (command: ScriptCommand) => this.ask(command, 'delete', operations.deleteGroup, { groupId: GROUP }),
    describe: () => this.#describe(),
  }

  /**
   * `active=0_1`, `standby=…` and `warmup=…` list the thread's tasks. Omitted roles are then empty. `restored=1_0:50
   * ends=1_0:90` gives restored and end offsets. A bare `restored=` reports none.
   */
  #heartbeat(command: ScriptCommand): StreamsGroupHeartbeatInput {
    const name = command.positional[0]!
    const { epoch, endpointEpoch } = this.#thread(name)
    const isTold = ['active', 'standby', 'warmup'].some((role) => command.options.has(role))
    const owned = (role: TaskRole) =>
      isTold ? namedTasks((command.options.get(role) ?? []).filter((task) => task !== '')) : null
    const endpoint = command.option('endpoint')
    return {
      ...streamsGroupHeartbeatRequestCodec.defaults(),
      groupId: GROUP,
      memberId: name,
      memberEpoch: command.number('epoch', epoch),
      endpointInformationEpoch: endpointEpoch,
      instanceId: command.option('instance'),
      processId: command.option('process'),
      userEndpoint: endpoint === null ? null : { host: endpoint, port: 80 },
      clientTags: command.options.get('tags')?.map((value) => ({ key: 'zone', value })) ?? null,
      activeTasks: owned('active'),
      standbyTasks: owned('standby'),
      warmupTasks: owned('warmup'),
      taskOffsets: offsetsOf(command, 'restored'),
      taskEndOffsets: offsetsOf(command, 'ends'),
      shutdownApplication: command.option('shutdown') !== null,
    }
  }

  #join(command: ScriptCommand): string {
    const subtopologies = command.option('topology') === 'plain' ? plain : counting
    return this.ask(command, 'beat', operations.streamsGroupHeartbeat, {
      ...this.#heartbeat(command),
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      processId: command.option('process') ?? command.positional[0]!,
      topology: { epoch: command.number('topology-epoch', 0), subtopologies },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    })
  }

  #commit(command: ScriptCommand): string {
    const name = command.positional[0]!
    return this.ask(command, 'commit', operations.commitOffsets, {
      groupId: GROUP,
      generationIdOrMemberEpoch: command.number('epoch', this.#thread(name).epoch),
      memberId: name,
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: [
        {
          name: 'words',
          topicId: topicIdOf('words'),
          partitions: [
            {
              partitionIndex: command.number('partition'),
              committedOffset: 1,
              committedLeaderEpoch: -1,
              committedMetadata: null,
            },
          ],
        },
      ],
    })
  }

  #thread(name: string): Thread {
    return this.#threads.getOrInsert(name, { epoch: -1, endpointEpoch: 0 })
  }

  #describe(): string {
    const group = this.harness.core.answer(operations.describeStreamsGroup, { groupId: GROUP })
    if (group.errorCode !== ErrorCode.NONE) return errorName(group.errorCode)
    const members = group.members?.map(({ memberId, memberEpoch, assignment, targetAssignment }) => {
      const [has, willHave] = [assignment, targetAssignment].map((tasks) => formatTasks(tasks ?? {}))
      return `  ${memberId} epoch=${memberEpoch} ${has} -> ${willHave}`
    })
    return [`${group.groupState} epoch=${group.groupEpoch} assigned=${group.assignmentEpoch}`, ...(members ?? [])].join(
      '\n',
    )
  }

  protected renderRecord({ key, value }: ScriptRecord): string {
    const { kind } = decodeRecordKey(key)
    const change = kind === 'streams' ? streamsRecords.changeOf(key, value) : null
    return change === null ? `append ${kind}${value === null ? ' tombstone' : ''}` : shownChange(change, contentOf)
  }

  protected renderAnswer(name: string, call: string, body: unknown): string {
    if (call === 'commit')
      return `${name} <- ${(body as OffsetCommitResult).topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode))).join(' ')}`
    const { errorCode, response, missingInternalTopics } = body as StreamsGroupHeartbeatResult
    if (errorCode !== ErrorCode.NONE || call === 'delete') return `${name} <- ${errorName(errorCode)}`
    Object.assign(this.#thread(name), {
      epoch: response.memberEpoch,
      endpointEpoch: response.endpointInformationEpoch ?? 0,
    })
    const endpoints = response.partitionsByUserEndpoint?.map(
      ({ userEndpoint, activePartitions = [], standbyPartitions = [] }) => {
        const [active, standby] = [activePartitions, standbyPartitions].map((list) =>
          list.map(({ topic, partitions = [] }) => `${topic}:${partitions.join('+')}`).join(' '),
        )
        return `  ask ${userEndpoint?.host} for [${active}] or for copies of [${standby}]`
      },
    )
    return [
      `${name} <- epoch=${response.memberEpoch}${response.activeTasks === undefined ? '' : ` ${formatTasks(response)}`}${response.heartbeatIntervalMs === 500 ? ' soon' : ''}`,
      ...(response.status?.map(({ statusDetail }) => `  ${statusDetail}`) ?? []),
      ...(endpoints ?? []),
      ...missingInternalTopics.map(({ name: topic, partitions }) => `  create ${topic} with ${partitions} partitions`),
    ].join('\n')
  }
}

function offsetsOf({ options }: ScriptCommand, name: string): StreamsGroupHeartbeatInput['taskOffsets'] {
  return (
    options
      .get(name)
      ?.filter((text) => text !== '')
      .map((text) => {
        const [task, offset] = text.split(':') as [TaskId, string]
        return { ...partsOf(task), offset: Number(offset) }
      }) ?? null
  )
}

type NamedTasks =
  | readonly { readonly subtopologyId?: string | undefined; readonly partitions?: readonly number[] | undefined }[]
  | null
  | undefined

interface Assignment {
  readonly activeTasks?: NamedTasks
  readonly standbyTasks?: NamedTasks
  readonly warmupTasks?: NamedTasks
}

function formatTasks({ activeTasks, standbyTasks, warmupTasks }: Assignment): string {
  return shown({ active: taskSet(activeTasks), standby: taskSet(standbyTasks), warmup: taskSet(warmupTasks) })
}

function taskSet(tasks: NamedTasks): Set<TaskId> {
  return tasksOf(tasks?.map(({ subtopologyId = '', partitions = [] }) => ({ subtopologyId, partitions })) ?? [])
}

function shown(tasks: Readonly<Record<TaskRole, { readonly size: number; keys(): IterableIterator<TaskId> }>>): string {
  const [standby, warmup] = [tasks.standby, tasks.warmup].map((some) => [...some.keys()].toSorted().join(' '))
  return `[${[...tasks.active.keys()].toSorted().join(' ')}]${standby === '' ? '' : ` standby [${standby}]`}${warmup === '' ? '' : ` warm-up [${warmup}]`}`
}

function contentOf({ kind, value }: Stored<StreamsGroupChange>): string {
  switch (kind) {
    case 'epoch':
      return `${value.epoch}${value.validatedTopologyEpoch < 0 ? ', lacking topics' : ''}`
    case 'target-epoch':
      return String(value.epoch)
    case 'member':
      return ''
    case 'topology':
      return `${value.epoch} of ${value.subtopologies.length} subtopologies`
    case 'target':
      return shown(value)
    case 'current': {
      const { state, memberEpoch, assigned, pendingRevocation } = value
      const gives = shown(pendingRevocation)
      return `${state} epoch=${memberEpoch} ${shown(assigned)}${gives === '[]' ? '' : ` gives up ${gives}`}`
    }
  }
}
