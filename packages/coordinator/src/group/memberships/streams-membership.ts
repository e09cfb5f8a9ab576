import { tasksOf } from '../core/streams/tasks.ts'
import type { TaskId } from '../core/streams/tasks.ts'
import { HeartbeatMembership } from './heartbeat-membership.ts'
import type { Heard, Heartbeats, Said } from './heartbeat-membership.ts'
import { byTopic, partitionName } from './membership.ts'
import type { MemberRequest, MembershipOptions, PartitionName } from './membership.ts'

interface Tasks {
  readonly subtopologyId: string
  readonly partitions: readonly number[]
}

interface Answer {
  readonly activeTasks: readonly Tasks[] | null
  readonly standbyTasks: readonly Tasks[] | null
  readonly warmupTasks: readonly Tasks[] | null
}

/** The properties of an application other than its input topics. */
export interface StreamsApplication {
  /** Threads of one process never have the same task. */
  readonly processId: string
  /** The input topics of stateful tasks, which have a changelog and may have standbys. */
  readonly countedTopics: readonly string[]
  /**
   * Restores state and reports progress. If this field is absent, the member reports nothing, like a Kafka 4.3 client.
   */
  readonly state?: StateOfProcess | undefined
}

export interface TaskOffset {
  readonly subtopologyId: string
  readonly partition: number
  readonly offset: number
}

/** The stateful tasks of a thread. */
export interface HeldBy {
  readonly active: readonly TaskId[]
  readonly copies: readonly TaskId[]
}

export interface StateOfProcess {
  /** Returns null if there is nothing new to report. */
  report(
    memberId: string,
    held: HeldBy,
    isJoining: boolean,
  ): { readonly offsets: readonly TaskOffset[]; readonly ends: readonly TaskOffset[] } | null
}

const JOIN_EPOCH = 0

/**
 * A simulated Kafka Streams thread (KIP-1071). Each topic has its own subtopology, so tasks are named after partitions.
 * Standby and warm-up tasks start and stop immediately.
 */
export class StreamsMembership extends HeartbeatMembership {
  constructor(memberId: string, options: MembershipOptions, application: StreamsApplication) {
    super(memberId, options, new StreamsHeartbeats(options, application))
  }
}

class StreamsHeartbeats implements Heartbeats {
  readonly protocol = 'streams'
  readonly #options: MembershipOptions
  readonly #application: StreamsApplication
  #standby: readonly Tasks[] = []
  #warmup: readonly Tasks[] = []

  constructor(options: MembershipOptions, application: StreamsApplication) {
    this.#options = options
    this.#application = application
  }

  request({ memberId, memberEpoch, what, owned }: Said): MemberRequest {
    const { groupId, instanceId, rebalanceTimeoutMs } = this.#options
    const isJoining = memberEpoch === JOIN_EPOCH
    if (isJoining) this.#standby = this.#warmup = []
    const tells = what === 'everything'
    const report = this.#application.state?.report(memberId, this.#heldBy(owned), isJoining) ?? null
    const body = {
      groupId,
      memberId,
      memberEpoch,
      instanceId,
      rackId: null,
      endpointInformationEpoch: 0,
      rebalanceTimeoutMs: tells ? rebalanceTimeoutMs : -1,
      topology: isJoining ? this.#topology() : null,
      processId: isJoining ? this.#application.processId : null,
      userEndpoint: null,
      clientTags: null,
      activeTasks: tells ? this.#tasksOf(owned) : null,
      standbyTasks: tells ? this.#standby : null,
      warmupTasks: tells ? this.#warmup : null,
      taskOffsets: report?.offsets ?? null,
      taskEndOffsets: report?.ends ?? null,
      shutdownApplication: false,
    }
    return { api: 'StreamsGroupHeartbeat', body }
  }

  heard(answer: object): Heard | null {
    const { activeTasks, standbyTasks, warmupTasks } = answer as Answer
    if (activeTasks === null) return null
    const before = JSON.stringify([this.#standby, this.#warmup])
    this.#standby = standbyTasks ?? []
    this.#warmup = warmupTasks ?? []
    const assigned = activeTasks.flatMap(({ subtopologyId, partitions }) => {
      return partitions.map((partition) => partitionName(this.#options.topics[Number(subtopologyId)]!, partition))
    })
    return { assigned: new Set(assigned), mustConfirm: JSON.stringify([this.#standby, this.#warmup]) !== before }
  }

  #topology(): object {
    const { groupId, topics } = this.#options
    const none = { sourceTopicRegex: [], repartitionSinkTopics: [], repartitionSourceTopics: [], copartitionGroups: [] }
    const subtopologies = topics.map((topic, index) => {
      const name = `${groupId}-${topic}-changelog`
      const changelog = {
        name,
        partitions: 0,
        replicationFactor: 0,
        topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
      }
      const isCounted = this.#application.countedTopics.includes(topic)
      return {
        ...none,
        subtopologyId: String(index),
        sourceTopics: [topic],
        stateChangelogTopics: isCounted ? [changelog] : [],
      }
    })
    return { epoch: 0, subtopologies }
  }

  #heldBy(owned: ReadonlySet<PartitionName>): HeldBy {
    const isCounted = ({ subtopologyId }: Tasks): boolean =>
      this.#application.countedTopics.includes(this.#options.topics[Number(subtopologyId)]!)
    return {
      active: [...tasksOf(this.#tasksOf(owned).filter(isCounted))],
      copies: [...tasksOf([...this.#standby, ...this.#warmup])],
    }
  }

  #tasksOf(owned: ReadonlySet<PartitionName>): Tasks[] {
    return Array.from(byTopic(owned), ([topic, partitions]) => ({
      subtopologyId: String(this.#options.topics.indexOf(topic)),
      partitions,
    }))
  }
}
