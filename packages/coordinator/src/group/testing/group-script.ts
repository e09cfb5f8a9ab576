/** The commands of `testdata/*.txt`: clients of the classic protocol. */
import { ErrorCode, errorName, ZERO_UUID } from '@kavka/protocol'
import type { ScriptCommand } from '@kavka/testkit'
import type { JoinGroupResult, OffsetCommitResult, SyncGroupResult } from '../group-coordinator-api.ts'
import { decodeGroupValue, decodeOffsetValue, decodeRecordKey } from '../core/group-records.ts'
import { commitOffsets } from '../core/operations/commit-offsets.ts'
import { describeGroup } from '../core/operations/describe-group.ts'
import { fetchOffsets } from '../core/operations/fetch-offsets.ts'
import { heartbeat } from '../core/operations/heartbeat.ts'
import { joinGroup } from '../core/operations/join-group.ts'
import { leaveGroup } from '../core/operations/leave-group.ts'
import { syncGroup } from '../core/operations/sync-group.ts'
import { subscription } from './core-harness.ts'
import { CoreScript } from './core-script.ts'
import type { ScriptRecord } from './core-script.ts'

const GROUP = 'g'

interface Client {
  memberId: string
  generationId: number
}

export class GroupScript extends CoreScript {
  readonly #clients = new Map<string, Client>()

  protected readonly commands = {
    join: (command: ScriptCommand) => this.#join(command),
    sync: (command: ScriptCommand) => this.#sync(command),
    heartbeat: (command: ScriptCommand) => this.#heartbeat(command),
    leave: (command: ScriptCommand) => this.#leave(command),
    commit: (command: ScriptCommand) => this.#commit(command),
    fetch: (command: ScriptCommand) => this.#fetch(command),
    describe: () => this.#describe(),
  }

  #join(command: ScriptCommand): string {
    const name = command.positional[0]!
    const client = this.#client(name)
    const protocols = command.options.get('protocols') ?? ['range']
    const metadata = subscription(command.options.get('topics') ?? ['t'], command.option('data') ?? '')
    const request = {
      groupId: GROUP,
      sessionTimeoutMs: command.number('session', 10_000),
      rebalanceTimeoutMs: command.number('rebalance', 60_000),
      memberId: command.option('member') ?? client.memberId,
      groupInstanceId: command.option('instance'),
      protocolType: command.option('type') ?? 'consumer',
      protocols: protocols.map((protocol) => ({ name: protocol, metadata })),
      reason: null,
    }
    return this.ask(command, 'join', joinGroup, request)
  }

  #sync(command: ScriptCommand): string {
    const name = command.positional[0]!
    const client = this.#client(name)
    const assignments = (command.options.get('assign') ?? []).map((pair) => {
      const [target, assignment] = pair.split(':')
      return { memberId: this.#clients.get(target!)?.memberId ?? target!, assignment: Buffer.from(assignment!) }
    })
    return this.ask(command, 'sync', syncGroup, {
      groupId: GROUP,
      generationId: command.number('generation', client.generationId),
      memberId: command.option('member') ?? client.memberId,
      groupInstanceId: command.option('instance'),
      protocolType: command.option('type'),
      protocolName: command.option('protocol'),
      assignments,
    })
  }

  #heartbeat(command: ScriptCommand): string {
    const name = command.positional[0]!
    const client = this.#client(name)
    const { errorCode } = this.harness.answered(heartbeat, {
      groupId: GROUP,
      generationId: command.number('generation', client.generationId),
      memberId: command.option('member') ?? client.memberId,
      groupInstanceId: command.option('instance'),
    })
    return `${name} <- heartbeat ${errorName(errorCode)}`
  }

  #leave(command: ScriptCommand): string {
    const members = command.positional.map((name) => ({
      memberId: this.#client(name).memberId,
      groupInstanceId: null,
      reason: null,
    }))
    const byInstance = (command.options.get('instances') ?? []).map((groupInstanceId) => ({
      memberId: '',
      groupInstanceId,
      reason: null,
    }))
    const request = { groupId: GROUP, members: [...members, ...byInstance] }
    const answer = this.harness.answered(leaveGroup, request)
    return `leave ${errorName(answer.errorCode)} [${answer.members.map(({ errorCode }) => errorName(errorCode)).join(' ')}]`
  }

  #commit(command: ScriptCommand): string {
    const name = command.positional[0]!
    const client = this.#client(name)
    return this.ask(command, 'commit', commitOffsets, {
      groupId: GROUP,
      generationIdOrMemberEpoch: command.number('generation', client.generationId),
      memberId: command.option('member') ?? client.memberId,
      groupInstanceId: command.option('instance'),
      retentionTimeMs: command.number('retention', -1),
      topics: (command.options.get('offsets') ?? []).map((entry) => {
        const [topic, partition, offset] = entry.split(':')
        const committed = {
          partitionIndex: Number(partition),
          committedOffset: Number(offset),
          committedLeaderEpoch: -1,
        }
        return {
          name: topic!,
          topicId: ZERO_UUID,
          partitions: [{ ...committed, committedMetadata: command.option('metadata') }],
        }
      }),
    })
  }

  #fetch(command: ScriptCommand): string {
    const answer = this.harness.core.answer(fetchOffsets, {
      groupId: command.option('group') ?? GROUP,
      topics: null,
      stability: command.positional[0] === 'stable' ? 'stable-only' : 'last-committed',
    })
    const offsets = answer.topics.flatMap(({ name, partitions }) =>
      partitions.map(
        ({ partitionIndex, committedOffset, errorCode }) =>
          `${name}-${partitionIndex}=${errorCode === 0 ? committedOffset : errorName(errorCode)}`,
      ),
    )
    return offsets.length === 0 ? 'nothing committed' : offsets.join(' ')
  }

  #describe(): string {
    const group = this.harness.core.answer(describeGroup, { groupId: GROUP })
    if (group.errorCode !== ErrorCode.NONE) return errorName(group.errorCode)
    const members = group.members.map(({ memberId, memberAssignment }) => `  ${memberId} '${memberAssignment}'`)
    return [`${group.groupState} type=${group.protocolType} protocol=${group.protocolData}`, ...members].join('\n')
  }

  #client(name: string): Client {
    return this.#clients.getOrInsert(name, { memberId: '', generationId: -1 })
  }

  protected renderAnswer(name: string, call: string, body: unknown): string {
    return `${name} <- ${call} ${this.#answer(this.#client(name), call, body)}`
  }

  protected renderRecord({ key, value }: ScriptRecord): string {
    const decoded = decodeRecordKey(key)
    if (decoded.kind === 'offset') {
      const what = `${decoded.topic}-${decoded.partition}`
      return value === null ? `append ${what} tombstone` : `append ${what}=${decodeOffsetValue(key, value).offset}`
    }
    if (value === null) return 'append group tombstone'
    const { generation, leader, members } = decodeGroupValue(value)
    const assignments = members.map(({ memberId, assignment }) => `${memberId}:'${assignment}'`).join(' ')
    return `append group generation=${generation} leader=${leader} [${assignments}]`
  }

  #answer(client: Client, call: string, body: unknown): string {
    if (call === 'join') return renderJoin(client, body as JoinGroupResult)
    if (call === 'sync') return renderSync(body as SyncGroupResult)
    const { topics } = body as OffsetCommitResult
    return topics
      .flatMap(({ name, partitions }) => partitions.map((p) => `${name}-${p.partitionIndex}=${errorName(p.errorCode)}`))
      .join(' ')
  }
}

/** The client stores its member ID and generation, as a consumer does. */
function renderJoin(client: Client, answer: JoinGroupResult): string {
  if (answer.errorCode === ErrorCode.NONE || answer.errorCode === ErrorCode.MEMBER_ID_REQUIRED)
    client.memberId = answer.memberId
  if (answer.errorCode !== ErrorCode.NONE) return `${errorName(answer.errorCode)} member='${answer.memberId}'`
  client.generationId = answer.generationId
  const skip = answer.skipAssignment ? ' skip-assignment' : ''
  const members = answer.members.map(({ memberId }) => memberId).join(' ')
  return `NONE generation=${answer.generationId} protocol=${answer.protocolName} leader=${answer.leader} member=${answer.memberId} members=[${members}]${skip}`
}

function renderSync({ errorCode, assignment }: SyncGroupResult): string {
  return errorCode === ErrorCode.NONE ? `NONE assignment='${assignment}'` : errorName(errorCode)
}
