import type { BrokerConnection } from '@kavka/client'
import { errorName } from '@kavka/protocol'
import type { ClusterClient } from '../../../support/client/cluster-client.ts'
import { openConnection } from '../../../support/client/open-connection.ts'
import { eventually } from '../../../support/process/eventually.ts'
import { Latencies } from '../../latencies.ts'

const GROUP = 0
const SESSION_MS = 45_000
const REBALANCE_MS = 60_000

export function coordinatorOf(client: ClusterClient, groupId: string): Promise<{ host: string; port: number }> {
  return eventually(
    async () => {
      const connection = await client.anyConnection()
      const { coordinators } = await connection.requestInVersion('FindCoordinator', 4, {
        keyType: GROUP,
        coordinatorKeys: [groupId],
      })
      return coordinators[0]!.errorCode === 0 ? coordinators[0]! : null
    },
    { what: `${groupId} has a coordinator` },
  )
}

/** The members of one classic consumer group, each with its own coordinator connection. Their topic need not exist. */
export class ClassicGroup {
  readonly #members: readonly Member[]

  private constructor(members: readonly Member[]) {
    this.#members = members
  }

  /** Resolves when all members have joined. */
  static async join(client: ClusterClient, groupId: string, count: number, topic: string): Promise<ClassicGroup> {
    const coordinator = await coordinatorOf(client, groupId)
    const connections = await Promise.all(
      Array.from({ length: count }, () => openConnection(coordinator.host, coordinator.port)),
    )
    const group = new ClassicGroup(
      connections.map((connection, partition) => new Member(connection, { groupId, topic, partition })),
    )
    await group.rebalance('first')
    return group
  }

  /**
   * Makes all members rejoin concurrently, as after a subscription change. Resolves when each has its new assignment.
   */
  async rebalance(subscription: string): Promise<void> {
    await Promise.all(this.#members.map((member) => member.join(subscription)))
  }

  /** Each member commits offsets sequentially and sends a heartbeat after each commit. */
  async commit(commitsPerMember: number): Promise<Latencies> {
    const latencies = new Latencies()
    await Promise.all(this.#members.map((member) => member.commit(commitsPerMember, latencies)))
    return latencies
  }

  async heartbeat(heartbeatsPerMember: number): Promise<void> {
    await Promise.all(this.#members.map((member) => member.heartbeat(heartbeatsPerMember)))
  }

  close(): void {
    for (const { connection } of this.#members) connection.close()
  }
}

interface Place {
  readonly groupId: string
  readonly topic: string
  readonly partition: number
}

class Member {
  readonly connection: BrokerConnection
  readonly #place: Place
  #memberId = ''
  #generationId = -1

  constructor(connection: BrokerConnection, place: Place) {
    this.connection = connection
    this.#place = place
  }

  async join(subscription: string): Promise<void> {
    while (!(await this.#joinOnce(subscription)));
  }

  async #joinOnce(subscription: string): Promise<boolean> {
    const { groupId } = this.#place
    const joined = await this.connection.requestInVersion('JoinGroup', 7, {
      groupId,
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      memberId: this.#memberId,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.from(subscription) }],
    })
    if (joined.memberId !== '') this.#memberId = joined.memberId
    if (errorName(joined.errorCode) === 'MEMBER_ID_REQUIRED') return false
    accept('join', joined.errorCode)
    const { generationId, memberId } = joined
    const synced = await this.connection.requestInVersion('SyncGroup', 5, {
      groupId,
      generationId,
      memberId,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments:
        joined.leader === memberId
          ? joined.members.map((member) => ({ memberId: member.memberId, assignment: Buffer.from('its part') }))
          : [],
    })
    if (errorName(synced.errorCode) === 'REBALANCE_IN_PROGRESS') return false
    accept('sync', synced.errorCode)
    this.#generationId = generationId
    return true
  }

  async commit(count: number, latencies: Latencies): Promise<void> {
    const { groupId, topic, partition } = this.#place
    const [generationId, memberId] = [this.#generationId, this.#memberId]
    for (let committedOffset = 0; committedOffset < count; committedOffset++) {
      const sentMs = performance.now()
      const { topics } = await this.connection.requestInVersion('OffsetCommit', 8, {
        groupId,
        memberId,
        generationIdOrMemberEpoch: generationId,
        topics: [
          {
            name: topic,
            partitions: [
              { partitionIndex: partition, committedOffset, committedLeaderEpoch: -1, committedMetadata: '' },
            ],
          },
        ],
      })
      latencies.add(performance.now() - sentMs)
      accept('commit', topics[0]!.partitions[0]!.errorCode)
      await this.heartbeat(1)
    }
  }

  async heartbeat(count: number): Promise<void> {
    const { groupId } = this.#place
    for (let sent = 0; sent < count; sent++) {
      const { errorCode } = await this.connection.requestInVersion('Heartbeat', 4, {
        groupId,
        generationId: this.#generationId,
        memberId: this.#memberId,
      })
      accept('heartbeat', errorCode)
    }
  }
}

function accept(what: string, errorCode: number): void {
  if (errorCode !== 0) throw new Error(`${what}: ${errorName(errorCode)}`)
}
