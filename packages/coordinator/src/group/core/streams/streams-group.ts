import type { CoordinatorRecord } from '../../../runtime/coordinator-core.ts'
import type { CommittedTopic, StreamsGroupStateName } from '../../group-coordinator-api.ts'
import { CommittingGroup } from '../assigned/committing-group.ts'
import { NO_TOPICS_HASH } from '../assigned/topics-hash.ts'
import { unusualBytes } from '../group-bytes.ts'
import type { GroupRules } from '../group-rules.ts'
import { ReportedOffsets } from './reported-offsets.ts'
import type { CurrentTasks } from './streams-member.ts'
import { NO_CURRENT_TASKS } from './streams-member.ts'
import { streamsRecords } from './streams-records.ts'
import type { OwnStreamsChange, StreamsGroupChange, StreamsParts } from './streams-records.ts'
import { TaskHolders } from './task-holders.ts'
import { NO_TASKS, NOTHING_HELD, taskIdOf } from './tasks.ts'
import type { HeldTasks, TaskId, TaskRole } from './tasks.ts'
import { StoredDescription } from './topology-description.ts'
import type { ConfiguredTopology } from './topology/configured-topology.ts'
import { inputTopics, requiredTopics } from './topology/topology.ts'
import type { Topology } from './topology/topology.ts'
import type { PendingAssignment } from '../assigned/assignment-steps.ts'
import type { TaskAssignment } from './assignors/sticky.ts'

/** A task move that waits until the target owner has restored the state. */
export interface AwaitedMove {
  readonly targetOwner: string
  readonly sinceMs: number
}

/**
 * A Kafka Streams group (KIP-1071). The coordinator knows the topology and assigns its tasks to the members, which are
 * stream threads.
 */
export class StreamsGroup extends CommittingGroup<HeldTasks, StreamsParts, OwnStreamsChange> implements GroupRules {
  readonly type = 'streams'
  assigning: PendingAssignment<TaskAssignment> | null = null
  readonly protocolType = 'streams'
  #topology: Topology | null = null
  /** The number of heap bytes by which the topology exceeds the typical size. */
  #topologyBytes = 0
  /** Maps each input topic to its subtopology. */
  #readers: ReadonlyMap<string, string> = new Map()
  readonly holders = new TaskHolders()
  protected readonly nothingHeld = NOTHING_HELD
  /** The topology resolved against the latest metadata. Null if it must be recomputed. */
  configured: ConfiguredTopology | null = null
  /** Monotonic time until which a new group waits for more members. */
  delayedUntilMs: number | null = null
  /** The member that requested the shutdown of the whole application. */
  shutdownBy: string | null = null
  /** Incremented whenever the mapping of state to endpoints may have changed. */
  endpointEpoch = 0
  /** Current assignments whose tasks were sent in the same response as their member epoch. */
  readonly sentWithEpoch = new WeakSet<CurrentTasks>()
  description = new StoredDescription()
  reported = new ReportedOffsets(0)
  /** The moves that wait for a restore. Null after a failover, until they are recomputed. */
  awaited: ReadonlyMap<TaskId, AwaitedMove> | null = null

  constructor(groupId: string) {
    // The initial epochs are the same as in Kafka. The first member joins in group epoch 2, and its member epoch stays
    // 1 until it has an assignment.
    super(groupId, {
      epoch: { epoch: 1, topicsHash: NO_TOPICS_HASH, validatedTopologyEpoch: -1, assignmentConfigs: new Map() },
      targetEpoch: { epoch: 1, assignedAtMs: 0 },
      target: NO_TASKS,
      current: NO_CURRENT_TASKS,
    })
  }

  override get unusualBytes(): number {
    return super.unusualBytes + this.#topologyBytes + this.description.bytes
  }

  get topology(): Topology | null {
    return this.#topology
  }

  get stateName(): StreamsGroupStateName {
    if (this.isDead) return 'Dead'
    if (this.memberCount === 0) return 'Empty'
    return this.metadata.validatedTopologyEpoch === this.#topology?.epoch ? this.progressName : 'NotReady'
  }

  /**
   * Whether the task is free: it has at most one active owner, and no other thread of the same process holds it in any
   * role.
   */
  isFree(task: TaskId, role: TaskRole, memberId: string): boolean {
    const processId = this.members.get(memberId)?.processId
    return this.holders.of(task).every((holder) => {
      if (holder.memberId === memberId) return true
      const isSameProcess = this.members.get(holder.memberId)?.processId === processId
      return !isSameProcess && (role !== 'active' || holder.role !== 'active')
    })
  }

  put(change: StreamsGroupChange): StreamsGroupChange {
    return change.kind === 'topology'
      ? { kind: 'topology', value: this.#putTopology(change.value) }
      : this.putPart(change)
  }

  #putTopology(topology: Topology | null): Topology | null {
    const before = this.#topology
    this.#topology = topology
    this.#topologyBytes = unusualBytes(topology)
    this.configured = null
    this.#readers = new Map(
      topology?.subtopologies.flatMap((subtopology) => {
        return inputTopics(subtopology).map((topic) => [topic, subtopology.subtopologyId] as const)
      }),
    )
    return before
  }

  protected recordOf(change: StreamsGroupChange): CoordinatorRecord {
    return streamsRecords.recordOf(this.groupId, change)
  }

  protected ownEnd(): OwnStreamsChange[] {
    return [{ kind: 'topology', value: null }]
  }

  /** The owner of the active task commits the offsets of the task's input topics. */
  protected heldSince(
    { assigned, pendingRevocation }: CurrentTasks,
    { name }: CommittedTopic,
    partition: number,
  ): number | undefined {
    const task = taskIdOf(this.#readers.get(name) ?? '', partition)
    return assigned.active.get(task) ?? pendingRevocation.active.get(task)
  }

  isReading(topic: string): boolean {
    return this.memberCount > 0 && this.#readers.has(topic)
  }

  /** The application's state and output do not expire. Without its offsets, it would process its input again. */
  keepsOffsetsOf(topic: string): boolean {
    return this.#readers.has(topic)
  }

  /** Whether the group's topology uses any of the topics. */
  isMadeOf(topics: ReadonlySet<string>): boolean {
    return this.#topology !== null && !requiredTopics(this.#topology).isDisjointFrom(topics)
  }
}
