/** The state stores of a simulated Kafka Streams application, and its invariants during scale-out. For tests. */
import type { Random } from '@kavka/kernel'
import { describeStreamsGroup } from '../core/operations/describe-streams-group.ts'
import { fetchOffsets } from '../core/operations/fetch-offsets.ts'
import { taskIdOf } from '../core/streams/tasks.ts'
import type { TaskId } from '../core/streams/tasks.ts'
import type { CoreHarness } from './core-harness.ts'
import type { StreamsApplication } from '../memberships/streams-membership.ts'
import { ACCEPTABLE_LAG, REPORT_EVERY_MS, RestoredState } from './restored-state.ts'
import type { SimulatedMember } from './simulated-member.ts'

/** The input topic of the stateful tasks. */
const COUNTED_TOPIC = 't1'
const SUBTOPOLOGY = '1'
/** Allows for records written between a member's report and its takeover of the task. */
const LAG_MAX = 2 * ACCEPTABLE_LAG

export class ApplicationState {
  readonly #random: Random
  readonly #groupId: string
  readonly #harness: CoreHarness
  /** Whether all processes run a release that does not report restore progress. */
  readonly #isOld: boolean
  /** A task with an empty changelog. */
  readonly #emptyTask: TaskId
  /** Keyed by process. Undefined if the process does not report progress. */
  readonly #states = new Map<string, RestoredState | undefined>()
  readonly #processOf = new Map<string, string>()
  #workers: ReadonlyMap<string, string> = new Map()

  constructor(random: Random, groupId: string, harness: CoreHarness) {
    this.#random = random
    this.#groupId = groupId
    this.#harness = harness
    this.#isOld = random.below(4) === 0
    this.#emptyTask = taskIdOf(SUBTOPOLOGY, random.below(4))
    harness.defaults = {
      ...harness.defaults,
      groupStreamsNumWarmupReplicas: 1 + random.below(2),
      groupStreamsAcceptableRecoveryLag: ACCEPTABLE_LAG,
      groupStreamsTaskOffsetIntervalMs: REPORT_EVERY_MS,
    }
  }

  applicationOf(memberId: string, processId: string): StreamsApplication {
    if (!this.#states.has(processId)) {
      const isOld = this.#isOld || this.#random.below(6) === 0
      this.#states.set(
        processId,
        isOld
          ? undefined
          : new RestoredState(
              () => this.#harness.nowMs,
              (task) => task === this.#emptyTask,
            ),
      )
    }
    this.#processOf.set(memberId, processId)
    return { processId, countedTopics: [COUNTED_TOPIC], state: this.#states.get(processId) }
  }

  /** Checks that no process takes over a stateful task before it has restored the task's state. */
  checkMoves(members: readonly SimulatedMember[]): void {
    const workers = new Map(
      members.flatMap(({ membership: { memberId, owned } }) => {
        return [...owned]
          .filter((partition) => partition.startsWith(COUNTED_TOPIC))
          .map((partition) => [partition, this.#processOf.get(memberId)!] as const)
      }),
    )
    const { topics } = this.#harness.core.answer(fetchOffsets, {
      groupId: this.#groupId,
      topics: null,
      stability: 'last-committed',
    })
    const counted = topics.find(({ name }) => name === COUNTED_TOPIC)?.partitions ?? []
    const begun = new Set(counted.map(({ partitionIndex }) => partitionIndex))
    for (const [partition, processId] of workers) {
      const before = this.#workers.get(partition) ?? processId
      const number = Number(partition.slice(COUNTED_TOPIC.length + 1))
      // A task without committed offsets has no state yet.
      const lag = begun.has(number) ? (this.#states.get(processId)?.lagOf(taskIdOf(SUBTOPOLOGY, number)) ?? 0) : 0
      if (before !== processId && lag > LAG_MAX)
        throw new Error(`${processId} took ${partition} from ${before} and lacks ${lag} records of its state`)
    }
    this.#workers = new Map([...this.#workers, ...workers])
  }

  /** Checks that a group with stable membership has no further rebalances or warm-up tasks. */
  checkRest(passTime: () => void): void {
    const before = this.#described()
    passTime()
    const after = this.#described()
    if (after.groupEpoch !== before.groupEpoch) throw new Error(`unnecessary rebalance in epoch ${after.groupEpoch}`)
    const warming = after.members?.find(({ assignment }) => (assignment?.warmupTasks?.length ?? 0) > 0)
    if (warming !== undefined) throw new Error(`${warming.memberId} warms up a task that is not moving`)
  }

  #described() {
    return this.#harness.core.answer(describeStreamsGroup, { groupId: this.#groupId })
  }
}
