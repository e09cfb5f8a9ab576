import { currentTopicId } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import type { Now } from '../../../runtime/coordinator-core.ts'
import type { ShareStateToInitialize, TopicPartitionSet } from '../../share-groups-api.ts'
import { existingTopics } from '../assigned/topics-hash.ts'
import type { GroupContext } from '../group-context.ts'
import type { WriteBatch } from '../../../runtime/write-batch.ts'
import type { ShareGroup } from './share-group.ts'
import { addedTo, NO_STATE, partitionSetOf, union, without, withoutTopics } from './state-partitions.ts'
import type { PartitionsOfTopics } from './state-partitions.ts'

/**
 * Returns the subscribed partitions that the share coordinator must initialize, after recording them as initializing.
 * Returns null if there are none or a request was sent recently.
 */
export function stateToInitialize(
  context: GroupContext,
  batch: WriteBatch,
  group: ShareGroup,
  now: Now,
): ShareStateToInitialize | null {
  const missing = missingState(context, group)
  if (missing.size === 0) return null
  const { stateAskedAtMs } = group
  const isAsked =
    stateAskedAtMs !== null && now.monotonicMs - stateAskedAtMs < context.options.groupShareInitializeRetryIntervalMs
  const toAsk = isAsked ? without(missing, group.state.initializing) : missing
  if (toAsk.size === 0) return null
  const known = without(union(group.state.initialized, group.state.initializing), toAsk)
  writeInitializing(batch, group, toAsk)
  group.stateAskedAtMs = now.monotonicMs
  batch.onRollback(() => {
    group.stateAskedAtMs = stateAskedAtMs
  })
  return { stateEpoch: group.epoch, partitions: partitionSetOf(toAsk), added: partitionSetOf(addedTo(known, toAsk)) }
}

function writeInitializing(batch: WriteBatch, group: ShareGroup, topics: PartitionsOfTopics): void {
  const { state } = group
  const isKnown =
    without(topics, state.initializing).size === 0 && topics.keys().every((topicId) => !state.deleting.has(topicId))
  if (isKnown) return
  const value = {
    ...state,
    initializing: union(state.initializing, topics),
    deleting: withoutTopics(state.deleting, new Set(topics.keys())),
  }
  group.change(batch, { kind: 'state', value })
}

/**
 * Marks partitions whose offsets an administrator is altering. They are not assigned until the share coordinator
 * confirms.
 */
export function writeAltering(batch: WriteBatch, group: ShareGroup, topics: PartitionsOfTopics, now: Now): void {
  const { state, stateAskedAtMs } = group
  const value = {
    initializing: union(state.initializing, topics),
    initialized: without(state.initialized, topics),
    deleting: withoutTopics(state.deleting, new Set(topics.keys())),
  }
  group.change(batch, { kind: 'state', value })
  group.stateAskedAtMs = now.monotonicMs
  batch.onRollback(() => {
    group.stateAskedAtMs = stateAskedAtMs
  })
}

/** Marks the partitions as initialized. Returns false if none of them was initializing. */
export function writeInitialized(batch: WriteBatch, group: ShareGroup, partitions: TopicPartitionSet): boolean {
  const { state } = group
  const rest = without(state.initializing, partitions)
  const done = without(state.initializing, rest)
  if (done.size === 0) return false
  group.change(batch, {
    kind: 'state',
    value: { ...state, initializing: rest, initialized: union(state.initialized, done) },
  })
  return true
}

/** Removes topics that were deleted or whose state the share coordinator has deleted. */
export function writeForgotten(batch: WriteBatch, group: ShareGroup, topicIds: ReadonlySet<Uuid>): void {
  const { initializing, initialized, deleting } = group.state
  if (![initializing, initialized, deleting].some((topics) => [...topicIds].some((topicId) => topics.has(topicId))))
    return
  const value = {
    initializing: withoutTopics(initializing, topicIds),
    initialized: withoutTopics(initialized, topicIds),
    deleting: withoutTopics(deleting, topicIds),
  }
  group.change(batch, { kind: 'state', value })
}

/** Replaces the former IDs and names of restored topics. The share coordinator finds their state under either ID. */
export function writeRestored(batch: WriteBatch, group: ShareGroup, image: MetadataImage): void {
  const { initializing, initialized, deleting } = group.state
  const topicIds = [...initializing.keys(), ...initialized.keys(), ...deleting.keys()]
  if (topicIds.every((topicId) => currentTopicId(image, topicId) === topicId)) return
  const renamed = (topicId: Uuid, name: string): readonly [Uuid, string] => {
    const id = currentTopicId(image, topicId)
    return [id, image.topics.byId.get(id)?.name ?? name]
  }
  const replaced = (topics: PartitionsOfTopics): PartitionsOfTopics =>
    [...topics].reduce((all, [topicId, topic]) => {
      const [id, name] = renamed(topicId, topic.name)
      return union(all, new Map([[id, { ...topic, name }]]))
    }, NO_STATE.initialized)
  const value = {
    initializing: replaced(initializing),
    initialized: without(replaced(initialized), replaced(initializing)),
    deleting: new Map(Array.from(deleting, ([topicId, name]) => renamed(topicId, name))),
  }
  group.change(batch, { kind: 'state', value })
}

/**
 * Marks the topics as being deleted. Returns the partitions to delete. The result includes all partitions of topics
 * that were already marked.
 */
export function writeDeleting(
  context: GroupContext,
  batch: WriteBatch,
  group: ShareGroup,
  topicIds: ReadonlySet<Uuid>,
): TopicPartitionSet {
  const { initializing, initialized, deleting } = group.state
  const isAsked = ([topicId]: readonly [Uuid, unknown]): boolean => topicIds.has(topicId)
  const kept = union(new Map([...initialized].filter(isAsked)), new Map([...initializing].filter(isAsked)))
  const again = new Map(
    [...deleting].filter(isAsked).flatMap(([topicId, name]) => {
      const partitions = context
        .image()
        .topics.byId.get(topicId)
        ?.partitions.map(({ partition }) => partition)
      return partitions === undefined ? [] : [[topicId, { name, partitions }] as const]
    }),
  )
  const all = union(kept, again)
  if (kept.size > 0) {
    const value = {
      initializing: withoutTopics(initializing, topicIds),
      initialized: withoutTopics(initialized, topicIds),
      deleting: new Map([...deleting, ...Array.from(kept, ([topicId, { name }]) => [topicId, name] as const)]),
    }
    group.change(batch, { kind: 'state', value })
  }
  return partitionSetOf(all)
}

/** Adds the topic names, which the records need. */
export function partitionsOf(partitions: TopicPartitionSet, { topics }: MetadataImage): PartitionsOfTopics {
  return new Map(
    Array.from(partitions, ([topicId, numbers]) => [
      topicId,
      { name: topics.byId.get(topicId)?.name ?? '', partitions: numbers },
    ]),
  )
}

/**
 * Returns the subscribed partitions that are not initialized yet. The result is cached, because every heartbeat needs
 * it.
 */
export function missingState(context: GroupContext, group: ShareGroup): PartitionsOfTopics {
  const { topicsHash, state, missing } = group
  if (missing !== null && missing.topicsHash === topicsHash && missing.state === state) return missing.partitions
  const partitions = without(wantedBy(context, group), state.initialized)
  group.missing = { topicsHash, state, partitions }
  return partitions
}

/** The initialized partitions are sorted and distinct. */
function isInitialized({ state }: ShareGroup, { id, partitions: { length } }: TopicImage): boolean {
  return state.initialized.get(id)?.partitions[length - 1] === length - 1
}

function wantedBy(context: GroupContext, group: ShareGroup): PartitionsOfTopics {
  return new Map(
    existingTopics(group.subscribedNames, context.image())
      .filter((topic) => !isInitialized(group, topic))
      .map(({ id, name, partitions }) => {
        return [id, { name, partitions: partitions.map(({ partition }) => partition) }]
      }),
  )
}
