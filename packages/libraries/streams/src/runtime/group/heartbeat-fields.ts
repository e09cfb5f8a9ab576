/** Converts between the application's types and the fields of StreamsGroupHeartbeat. */
import type { StreamsGroupHeartbeatRequest as Request } from '@kavka/protocol'
import { changelogTopicOf } from '../../operators/store-serdes.ts'
import { changelogConfigOf } from '../../state/store-spec.ts'
import type { CompiledTopology, InternalTopic, Subtopology } from '../../topology/topology.ts'
import { partsOf, taskIdOf } from '../base/task-id.ts'
import type { Assignment, TaskId, TaskRole } from '../base/task-id.ts'
import { inJavaOrder } from './copartition-order.ts'

type TaskIds = readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[]
type TaskFields<Ids> = { readonly [Role in TaskRole as `${Role}Tasks`]: Ids }
type TopologyField = NonNullable<Request['topology']>

/** Tells the other members that this one can take over a sorted input. */
export const ORDERED_JOINS_TAG = { key: 'kavka.ordered.joins', value: '1' }

/** The coordinator compares the topologies of all members as they are sent, so everything is sorted as in Java. */
export function topologyField({ applicationId, subtopologies }: CompiledTopology, replicationFactor: number) {
  const infos = (topics: readonly InternalTopic[]) =>
    sortedBy(topics, ({ name }) => name).map(({ name, configs }) => ({
      name,
      partitions: 0,
      replicationFactor,
      topicConfigs: sortedBy(Object.entries(configs), ([key]) => key).map(([key, value]) => ({ key, value })),
    }))
  const fieldOf = (subtopology: Subtopology): TopologyField['subtopologies'][number] => {
    const sources = subtopology.sourceTopics.toSorted()
    const repartitions = subtopology.repartitionSourceTopics.map(({ name }) => name).toSorted()
    const changelogs = subtopology.stores.map((spec) => ({
      name: changelogTopicOf(applicationId, spec.name),
      configs: changelogConfigOf(spec),
    }))
    return {
      subtopologyId: String(subtopology.id),
      sourceTopics: sources,
      sourceTopicRegex: [],
      stateChangelogTopics: infos(changelogs),
      repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
      repartitionSourceTopics: infos(subtopology.repartitionSourceTopics),
      copartitionGroups: inJavaOrder(subtopology.copartitionGroups).map((group) => ({
        sourceTopics: indexesIn(sources, group),
        sourceTopicRegex: [],
        repartitionSourceTopics: indexesIn(repartitions, group),
      })),
    }
  }
  return { epoch: 0, subtopologies: sortedBy(subtopologies.map(fieldOf), ({ subtopologyId }) => subtopologyId) }
}

function sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[] {
  return items.toSorted((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1))
}

function indexesIn(topics: readonly string[], group: readonly string[]): number[] {
  return group.map((topic) => topics.indexOf(topic)).filter((index) => index >= 0)
}

export function taskFields(assignment: Assignment): TaskFields<TaskIds> {
  const idsOf = (role: TaskRole): TaskIds => {
    const tasks = [...assignment.keys()].filter((task) => assignment.get(task) === role).map(partsOf)
    return Array.from(
      Map.groupBy(tasks, ({ subtopologyId }) => subtopologyId),
      ([subtopologyId, ofSubtopology]) => ({ subtopologyId, partitions: ofSubtopology.map((one) => one.partition) }),
    )
  }
  return { activeTasks: idsOf('active'), standbyTasks: idsOf('standby'), warmupTasks: idsOf('warmup') }
}

/** Returns null if the assignment is unchanged. */
export function assignmentOf(fields: TaskFields<TaskIds | null>): Assignment | null {
  if (fields.activeTasks === null) return null
  const assignment = new Map<TaskId, TaskRole>()
  for (const role of ['standby', 'warmup', 'active'] as const) {
    for (const { subtopologyId, partitions } of fields[`${role}Tasks`] ?? [])
      for (const partition of partitions) assignment.set(taskIdOf(subtopologyId, partition), role)
  }
  return assignment
}

export function offsetsField(offsets: ReadonlyMap<TaskId, number>): Request['taskOffsets'] {
  return Array.from(offsets, ([task, offset]) => ({ ...partsOf(task), offset }))
}
