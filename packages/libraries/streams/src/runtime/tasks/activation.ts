/** Prepares an active task: restores its stores, and finds the offsets of its inputs. */
import { resumable } from '../../task/sorted-position.ts'
import { fillableTablesOf } from '../../topology/graph.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import { neededOffsetOf } from '../changelogs/needed-offsets.ts'
import { ChangelogGuard } from './changelog-guard.ts'
import { inputTopicsOf } from './held-task.ts'
import type { HeldTask } from './held-task.ts'
import type { Restoration } from './restoration.ts'
import type { StartingPoint } from './running-task.ts'
import type { MissingRows } from './table-fill.ts'

export async function activate(
  environment: Environment,
  task: HeldTask,
  restoration: Restoration,
  signal: AbortSignal,
): Promise<StartingPoint> {
  const { subtopology, partition } = task
  const lookups = new Lookups(environment, signal)
  // Merged topics can have different partition counts.
  const inputs = (await lookups.topics(inputTopicsOf(subtopology)))
    .filter(({ partitions }) => partition < partitions.length)
    .map(({ name }) => ({ topic: name, partition }))
  lookups.checkCopartitioning(subtopology)
  // The offsets come first. Once they are stable, the previous owner can commit nothing more to the changelogs.
  const committed = (await lookups.committed(inputs)).map(resumable)
  const guard = new ChangelogGuard(environment, task, lookups, inputs)
  await restoration.catchUp(guard)
  for (const { name } of subtopology.stores) {
    // An operator whose time is in the future returns to the present when it starts.
    if (task.state.horizonOf(name) > environment.scheduler.wallMs()) await task.state.completeExpiry(name)
  }
  const cursors = inputs.map(async (input) => {
    const endOffset = await lookups.end(input, 'read_committed')
    // A partition that was added since the start has only new records. A repartition topic has no initial count.
    const isInitial = partition < (environment.initialPartitionCounts.get(input.topic) ?? 0)
    const startsAtEnd = environment.settings.autoOffsetReset === 'latest' && isInitial
    const offset = committed.find(({ topic }) => topic === input.topic)?.offset
    return { ...input, endOffset, offset: offset ?? (startsAtEnd ? endOffset : await lookups.start(input)) }
  })
  const start = { cursors: await Promise.all(cursors), committed, guard }
  return { ...start, missingRows: await missingRowsOf(environment, task, lookups, start) }
}

/** The committed offsets name every store that has written its changelog, apart from one whose fill is incomplete. */
async function missingRowsOf(
  { settings }: Environment,
  { subtopology }: HeldTask,
  lookups: Lookups,
  { cursors, committed }: Pick<StartingPoint, 'cursors' | 'committed'>,
): Promise<MissingRows[]> {
  const missing: MissingRows[] = []
  for (const { stores, parents } of fillableTablesOf(subtopology.nodes)) {
    const store = stores![0]!
    const source = subtopology.sources.find(({ node }) => node === parents[0])!
    const cursor = cursors.find(({ topic }) => topic === source.topic)
    const isComplete =
      settings.emptyStores.has(store.spec.name) || neededOffsetOf(store.spec.name, committed) !== undefined
    if (isComplete || cursor === undefined || cursor.offset === 0) continue
    const from = await lookups.start(cursor)
    // The task itself reports an offset that is out of range.
    const to = Math.min(cursor.offset, await lookups.end(cursor, 'read_uncommitted'))
    if (from < to) missing.push({ store, source, from, to })
  }
  return missing
}
