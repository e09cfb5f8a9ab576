/**
 * `--delete`: deletes empty groups and, with `--delete-all-internal-topics`, their repartition and changelog topics.
 */
import { BrokerError, deleteGroup, deleteTopics, throwFirstError } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { exceptionText } from '../../errors/java-exception.ts'
import { describeGroup } from './described-group.ts'
import { internalTopicsOf } from './internal-topics.ts'
import { groupIdsOf, streamsGroupsOf } from './list-groups.ts'
import { printError } from './print-error.ts'
import type { Context } from './context.ts'

interface Outcome {
  readonly groupId: string
  /** Null if the group was deleted. */
  readonly problem: string | null
}

export async function deleteStreamsGroups(context: Context): Promise<void> {
  const { options, terminal } = context
  const existing = new Map((await streamsGroupsOf(context)).map((group) => [group.groupId, group.state]))
  const groupIds = await groupIdsOf(context)
  const deletable = groupIds.filter((groupId) => existing.get(groupId) === 'Empty')
  const topics = options.has('delete-all-internal-topics')
    ? await topicsByGroup(context, deletable)
    : new Map<string, readonly string[]>()
  const outcomes = await Promise.all(groupIds.map((groupId) => deleteOne(context, groupId, existing.get(groupId))))
  report(context, outcomes)
  const deleted = outcomes.filter(({ problem, groupId }) => problem === null && (topics.get(groupId)?.length ?? 0) > 0)
  if (deleted.length === 0) return
  const left = await Promise.all(
    deleted.map(async ({ groupId }) => {
      return {
        groupId,
        problem: await deleteTopics(context.client, topics.get(groupId)!)
          .then(throwFirstError)
          .then(
            () => null,
            (error: unknown) => exceptionText(error),
          ),
      }
    }),
  )
  const failed = left.filter(({ problem }) => problem !== null)
  if (failed.length === 0)
    terminal.out(`Deletion of associated internal topics of the streams groups ('${namesOf(left)}') was successful.\n`)
  else printError(terminal, 'Deletion of some associated internal topics failed:')
  for (const { groupId, problem } of failed)
    terminal.out(`* Internal topics of the streams group '${groupId}' could not be deleted due to: ${problem}\n`)
}

async function deleteOne({ client, timeoutMs }: Context, groupId: string, state: string | undefined): Promise<Outcome> {
  if (state === undefined)
    return {
      groupId,
      problem: `java.lang.IllegalArgumentException: Group '${groupId}' does not exist or is not a streams group.`,
    }
  if (state !== 'Empty')
    return {
      groupId,
      problem: exceptionText(new BrokerError(ErrorCode.NON_EMPTY_GROUP, `Streams group '${groupId}' is not EMPTY.`)),
    }
  return {
    groupId,
    problem: await deleteGroup(client, groupId, { timeoutMs }).then(
      () => null,
      (error: unknown) => exceptionText(error),
    ),
  }
}

function report({ terminal }: Context, outcomes: readonly Outcome[]): void {
  const [deleted, failed] = [
    outcomes.filter(({ problem }) => problem === null),
    outcomes.filter(({ problem }) => problem !== null),
  ]
  if (failed.length === 0) {
    terminal.out(`Deletion of requested streams groups ('${namesOf(deleted)}') was successful.\n`)
    return
  }
  printError(terminal, 'Deletion of some streams groups failed:')
  for (const { groupId, problem } of failed)
    terminal.out(`* Group '${groupId}' could not be deleted due to: ${problem}\n`)
  if (deleted.length > 0) terminal.out(`\nThese streams groups were deleted successfully: '${namesOf(deleted)}'.\n`)
}

async function topicsByGroup(
  context: Context,
  groupIds: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  return new Map(
    await Promise.all(
      groupIds.map(
        async (groupId) => [groupId, internalTopicsOf(context, await describeGroup(context, groupId))] as const,
      ),
    ),
  )
}

function namesOf(outcomes: readonly Outcome[]): string {
  return outcomes.map(({ groupId }) => groupId).join("', '")
}
