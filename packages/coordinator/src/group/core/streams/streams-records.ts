import {
  streamsGroupCurrentMemberAssignmentKeyCodec,
  streamsGroupCurrentMemberAssignmentValueCodec,
  streamsGroupMemberMetadataKeyCodec,
  streamsGroupMemberMetadataValueCodec,
  streamsGroupMetadataKeyCodec,
  streamsGroupMetadataValueCodec,
  streamsGroupTargetAssignmentMemberKeyCodec,
  streamsGroupTargetAssignmentMemberValueCodec,
  streamsGroupTargetAssignmentMetadataKeyCodec,
  streamsGroupTargetAssignmentMetadataValueCodec,
  streamsGroupTopologyKeyCodec,
  streamsGroupTopologyValueCodec,
} from '@kavka/protocol'
import { ChangeRecords, GROUP_EPOCH, recordFormat, TARGET_EPOCH } from '../assigned/change-records.ts'
import type { GroupEpoch, PartChange } from '../assigned/group-parts.ts'
import { currentTasksOf, currentTasksValue } from './current-tasks-record.ts'
import type { CurrentTasks, StreamsMember } from './streams-member.ts'
import { namedByRole, tasksOf } from './tasks.ts'
import type { TaskSets } from './tasks.ts'
import type { Topology } from './topology/topology.ts'

export interface StreamsParts {
  readonly epoch: StreamsGroupEpoch
  readonly member: StreamsMember
  readonly target: TaskSets
  readonly current: CurrentTasks
}

export type StreamsGroupChange = PartChange<StreamsParts> | OwnStreamsChange

export interface OwnStreamsChange {
  readonly kind: 'topology'
  readonly value: Topology | null
}

export interface StreamsGroupEpoch extends GroupEpoch {
  /** The epoch of the topology if all its topics exist, otherwise -1. */
  readonly validatedTopologyEpoch: number
  /** Settings that the assignment depends on, by name. */
  readonly assignmentConfigs: ReadonlyMap<string, string>
}

export const streamsRecords = new ChangeRecords<StreamsGroupChange>({
  epoch: recordFormat(streamsGroupMetadataKeyCodec, streamsGroupMetadataValueCodec, {
    store: (epoch) => ({
      ...GROUP_EPOCH.store(epoch),
      validatedTopologyEpoch: epoch.validatedTopologyEpoch,
      lastAssignmentConfigs: Array.from(epoch.assignmentConfigs, ([key, value]) => ({ key, value })),
    }),
    load: (stored) => ({
      ...GROUP_EPOCH.load(stored),
      validatedTopologyEpoch: stored.validatedTopologyEpoch,
      assignmentConfigs: new Map(stored.lastAssignmentConfigs?.map(({ key, value }) => [key, value])),
    }),
  }),
  topology: recordFormat(streamsGroupTopologyKeyCodec, streamsGroupTopologyValueCodec, {
    store: (topology) => topology,
    load: (stored) => stored,
  }),
  member: recordFormat(streamsGroupMemberMetadataKeyCodec, streamsGroupMemberMetadataValueCodec, {
    store: (member) => member,
    load: (stored) => stored,
  }),
  'target-epoch': recordFormat(
    streamsGroupTargetAssignmentMetadataKeyCodec,
    streamsGroupTargetAssignmentMetadataValueCodec,
    TARGET_EPOCH,
  ),
  target: recordFormat(streamsGroupTargetAssignmentMemberKeyCodec, streamsGroupTargetAssignmentMemberValueCodec, {
    store: (tasks: TaskSets) => namedByRole(tasks),
    load: ({ activeTasks, standbyTasks, warmupTasks }) => ({
      active: tasksOf(activeTasks),
      standby: tasksOf(standbyTasks),
      warmup: tasksOf(warmupTasks),
    }),
  }),
  current: recordFormat(streamsGroupCurrentMemberAssignmentKeyCodec, streamsGroupCurrentMemberAssignmentValueCodec, {
    store: currentTasksValue,
    load: currentTasksOf,
  }),
})
