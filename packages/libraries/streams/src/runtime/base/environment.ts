/** What the parts of a running application share. */
import type { ClientDeps, ClientProperties, KafkaClient } from '@kavka/client'
import type { Logger } from '@kavka/client-api'
import type { Random, Scheduler } from '@kavka/kernel'
import type { TaskState } from '../../state/task-state.ts'
import type { TimePlan } from '../../time/time-plan.ts'
import type { CompiledTopology } from '../../topology/topology.ts'
import type { StreamsEvents } from '../../types/application.ts'
import type { Counters } from './metrics.ts'
import type { PartitionerCheck } from './partitioner-check.ts'
import type { RoutedTopics } from './routed-topics.ts'
import type { Settings } from './settings.ts'

export interface Environment {
  readonly topology: CompiledTopology
  readonly timePlan: TimePlan
  readonly settings: Settings
  readonly logger: Logger
  readonly scheduler: Scheduler
  readonly random: Random
  readonly counters: Counters
  /** The arguments of every core client. */
  readonly properties: ClientProperties
  readonly deps: ClientDeps
  /** Sends every request that is not a fetch or a part of a commit. */
  readonly admin: KafkaClient
  /** The partition count of each source topic when the instance started. */
  readonly initialPartitionCounts: Map<string, number>
  /** By partition name, the last offset of a repartition topic that was out of range. */
  readonly outOfRangeOffsets: Map<string, number>
  /** The stores of the global tables. */
  readonly globalState: TaskState
  readonly routedTopics: RoutedTopics
  readonly partitioners: PartitionerCheck
  /** Aborted with the reason when the application must stop without a commit. */
  readonly halted: AbortSignal
  /** Stops the application because background work has failed. */
  readonly fail: (error: unknown) => void
  /** Resolves `start`, because a rolling deployment stops an old instance only when a new one has started. */
  readonly waitsForOldInstances: () => void
  /** Tells the processing loop that it may have work. */
  readonly wake: () => void
  readonly emit: <Name extends keyof StreamsEvents>(name: Name, event: StreamsEvents[Name]) => void
}
