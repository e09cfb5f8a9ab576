import { errorName } from '@kavka/protocol'
import type { JoinGroupResponse } from '@kavka/protocol'
import { isDefinite } from '../history/definite-errors.ts'
import { errorOf } from './broker-client.ts'
import { countError } from './client-process.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'
import { pauseMs } from '../waiting.ts'

/** Not `consumer`, because monitoring tools would fail to decode the assignments. */
const PROTOCOL_TYPE = 'kavka-chaos'
const REBALANCE_MS = 3000
const EVERY_MS = 200
/** The probability per heartbeat that the member leaves and rejoins later. */
const LEAVE_SHARE = 0.01

export interface MemberOptions {
  readonly group: string
  readonly name: string
  readonly partitions: number
}

interface Membership {
  readonly memberId: string
  readonly generation: number
  readonly partitions: readonly number[]
}

/** A classic consumer group member that commits offsets for its partitions and occasionally leaves. */
export class GroupMember implements ClientProcess {
  readonly #options: MemberOptions
  readonly #context: WorkloadContext
  readonly #client: CoordinatorClient
  #memberId = ''
  #offset = 0
  #stopped = false

  constructor(options: MemberOptions, context: WorkloadContext) {
    this.#options = options
    this.#context = context
    this.#client = new CoordinatorClient(options.group, context)
  }

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    while (!this.#stopped) {
      try {
        await this.#client.connect()
        const membership = await this.#join()
        if (membership !== null) await this.#live(membership)
      } catch (error) {
        countError(this.#context, errorOf(error))
        this.#client.forget()
      }
      await pauseMs(EVERY_MS)
    }
    this.#client.forget()
  }

  async #join(): Promise<Membership | null> {
    const { group, name } = this.#options
    const operation = this.#context.history.draft({
      f: 'assigned',
      process: name,
      group,
      member: '',
      generation: -1,
      keys: [],
    })
    const joined = await this.#client.request('JoinGroup', 7, {
      groupId: group,
      sessionTimeoutMs: this.#context.profile.classicSessionMs,
      rebalanceTimeoutMs: REBALANCE_MS,
      memberId: this.#memberId,
      protocolType: PROTOCOL_TYPE,
      protocols: [{ name: 'range', metadata: Buffer.from(name) }],
    })
    if (joined.memberId !== '') this.#memberId = joined.memberId
    if (joined.errorCode !== 0) return this.#refused('join', errorName(joined.errorCode))
    const synced = await this.#client.request('SyncGroup', 5, {
      groupId: group,
      generationId: joined.generationId,
      memberId: joined.memberId,
      protocolType: PROTOCOL_TYPE,
      protocolName: 'range',
      assignments: joined.leader === joined.memberId ? shares(joined, this.#options.partitions) : [],
    })
    if (synced.errorCode !== 0) return this.#refused('sync', errorName(synced.errorCode))
    const partitions = [...synced.assignment]
    operation.ok({
      member: joined.memberId,
      generation: joined.generationId,
      keys: partitions.map((partition) => `${group}/${partition}`),
    })
    return { memberId: joined.memberId, generation: joined.generationId, partitions }
  }

  async #live(membership: Membership): Promise<void> {
    const { group } = this.#options
    while (!this.#stopped) {
      if (this.#context.random() < LEAVE_SHARE) return this.#leave()
      for (const partition of membership.partitions) await this.#commit(membership, partition)
      const { errorCode } = await this.#client.request('Heartbeat', 4, {
        groupId: group,
        generationId: membership.generation,
        memberId: membership.memberId,
      })
      if (errorCode !== 0) {
        this.#refused('heartbeat', errorName(errorCode))
        return
      }
      await pauseMs(EVERY_MS * (0.5 + this.#context.random()))
    }
    await this.#leave()
  }

  async #leave(): Promise<void> {
    await this.#client.request('LeaveGroup', 4, {
      groupId: this.#options.group,
      members: [{ memberId: this.#memberId }],
    })
    this.#memberId = ''
  }

  async #commit({ memberId, generation }: Membership, partition: number): Promise<void> {
    const { history, view } = this.#context
    const { group, name } = this.#options
    const operation = history.invoke({
      f: 'member-commit',
      process: name,
      group,
      member: memberId,
      generation,
      key: `${group}/${partition}`,
    })
    try {
      const { topics } = await this.#client.request('OffsetCommit', 8, {
        groupId: group,
        generationIdOrMemberEpoch: generation,
        memberId,
        topics: [
          {
            name: view.topic,
            partitions: [
              {
                partitionIndex: partition,
                committedOffset: this.#offset++,
                committedLeaderEpoch: -1,
                committedMetadata: '',
              },
            ],
          },
        ],
      })
      const error = errorName(topics[0]!.partitions[0]!.errorCode)
      if (error === 'NONE') operation.ok()
      else if (isDefinite(error)) operation.fail(error)
      else operation.info(error)
    } catch (error) {
      operation.info(errorOf(error))
      throw error
    }
  }

  #refused(what: string, error: string): null {
    countError(this.#context, `${what} ${error}`)
    if (error === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
    if (/COORDINATOR/.test(error)) this.#client.forget()
    return null
  }
}

/** Assigns partitions round-robin. An assignment is encoded as one byte per partition. */
function shares({ members }: JoinGroupResponse, partitions: number): { memberId: string; assignment: Buffer }[] {
  return members.map(({ memberId }, index) => ({
    memberId,
    assignment: Buffer.from(
      Array.from({ length: partitions }, (_, partition) => partition).filter(
        (partition) => partition % members.length === index,
      ),
    ),
  }))
}
