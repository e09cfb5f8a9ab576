import { errorName } from '@kavka/protocol'
import type { JoinGroupResponse } from '@kavka/protocol'
import { pauseMs } from '../waiting.ts'
import { ClientProcess, countError } from './client-process.ts'
import { CoordinatorClient } from './coordinator-client.ts'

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
export class GroupMember extends ClientProcess<MemberOptions> {
  readonly #client = new CoordinatorClient(this.options.group, this.context)
  #memberId = ''
  #offset = 0

  async run(): Promise<void> {
    while (!this.isStopped) {
      await this.#client.attempt(async () => {
        const membership = await this.#join()
        if (membership !== null) await this.#live(membership)
      })
      await pauseMs(EVERY_MS)
    }
  }

  async #join(): Promise<Membership | null> {
    const { group, name } = this.options
    const operation = this.context.history.draft({
      f: 'assigned',
      process: name,
      group,
      member: '',
      generation: -1,
      keys: [],
    })
    const joined = await this.#client.request('JoinGroup', 7, {
      groupId: group,
      sessionTimeoutMs: this.context.profile.classicSessionMs,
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
      assignments: joined.leader === joined.memberId ? shares(joined, this.options.partitions) : [],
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
    const { group } = this.options
    while (!this.isStopped) {
      if (this.context.random() < LEAVE_SHARE) return this.#leave()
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
      await this.pauseAbout(EVERY_MS)
    }
    await this.#leave()
  }

  async #leave(): Promise<void> {
    await this.#client.request('LeaveGroup', 4, {
      groupId: this.options.group,
      members: [{ memberId: this.#memberId }],
    })
    this.#memberId = ''
  }

  async #commit({ memberId, generation }: Membership, partition: number): Promise<void> {
    const { group, name } = this.options
    const owner = { process: name, group, member: memberId, generation }
    const operation = this.context.history.invoke({ f: 'member-commit', ...owner, key: `${group}/${partition}` })
    await this.#client.commit(8, operation, { memberId, epoch: generation, partition, offset: this.#offset++ })
  }

  #refused(what: string, error: string): null {
    countError(this.context, `${what} ${error}`)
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
