/** Groups that each have a connection to their coordinator, and a committed offset for each partition of one topic. */
import { throwUnlessNone } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { openConnection } from '../../support/client/open-connection.ts'
import { eventually } from '../../support/process/eventually.ts'
import { PARTITIONS_PER_TOPIC, TIMEOUT_MS } from './topics.ts'

const PARALLEL_COMMITS = 50
const COMMIT_INTERVAL_MS = 10

interface Group {
  readonly groupId: string
  readonly topic: string
  connection: BrokerConnection | null
}

export class CommittingGroups {
  readonly #client: ClusterClient
  readonly #groups: readonly Group[]
  #timer: NodeJS.Timeout | undefined

  constructor(client: ClusterClient, topics: readonly string[], count: number) {
    this.#client = client
    this.#groups = Array.from({ length: count }, (_, index) => {
      return { groupId: `group-${index}`, topic: topics[index % topics.length]!, connection: null }
    })
  }

  /** Commits all offsets. Afterward, the groups take turns to commit one offset. */
  async start(): Promise<void> {
    await this.#commitAll(this.#groups, PARTITIONS_PER_TOPIC)
    let next = 0
    // A commit fails while its coordinator moves. The group reconnects for its next commit.
    const commitNext = (): void => void this.#commit(this.#groups[next++ % this.#groups.length]!, 1).catch(() => {})
    this.#timer = setInterval(commitNext, COMMIT_INTERVAL_MS)
  }

  /** Resolves when the groups that lost their connections have committed again. */
  reconnect(): Promise<void> {
    return this.#commitAll(
      this.#groups.filter(({ connection }) => connection?.isOpen !== true),
      1,
    )
  }

  stop(): void {
    clearInterval(this.#timer)
    for (const { connection } of this.#groups) connection?.close()
  }

  async #commitAll(groups: readonly Group[], partitionCount: number): Promise<void> {
    const remaining = groups.values()
    const commitRemaining = async (): Promise<void> => {
      for (const group of remaining) {
        const what = `${group.groupId} commits its offsets`
        await eventually(() => this.#commit(group, partitionCount), { what, withinMs: TIMEOUT_MS, everyMs: 250 })
      }
    }
    await Promise.all(Array.from({ length: PARALLEL_COMMITS }, commitRemaining))
  }

  async #commit(group: Group, partitionCount: number): Promise<true> {
    const connection = group.connection?.isOpen === true ? group.connection : await this.#connect(group)
    const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
      partitionIndex,
      committedOffset: 0,
    }))
    const request = { groupId: group.groupId, topics: [{ name: group.topic, partitions }] }
    const { topics } = await connection.requestInVersion('OffsetCommit', 8, request)
    const errorCode = topics[0]!.partitions.find((one) => one.errorCode !== 0)?.errorCode ?? 0
    if (errorCode !== 0) connection.close()
    throwUnlessNone(errorCode, null)
    return true
  }

  async #connect(group: Group): Promise<BrokerConnection> {
    const broker = await this.#client.anyConnection()
    const { coordinators } = await broker.requestInVersion('FindCoordinator', 4, { coordinatorKeys: [group.groupId] })
    const { errorCode, host, port } = coordinators[0]!
    throwUnlessNone(errorCode, null)
    const connection = await openConnection(host, port)
    group.connection?.close()
    group.connection = connection
    return connection
  }
}
