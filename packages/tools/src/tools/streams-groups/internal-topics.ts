import { deleteTopics, throwFirstError } from '@kavka/client'
import { exceptionText } from '../../errors/java-exception.ts'
import { printError } from '../../groups/group-tool.ts'
import type { Context } from './checks.ts'
import { sourceTopics } from './described-group.ts'
import type { DescribedGroup } from './described-group.ts'

const ENDINGS =
  /-(changelog|repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/

/**
 * Returns a group's repartition and changelog topics. A topic is included only if its name also follows the pattern for
 * internal topics. A topic with any other name may be used by other applications.
 */
export function internalTopicsOf({ terminal }: Context, group: DescribedGroup): readonly string[] {
  const sources = sourceTopics(group)
  const subtopologies = group.topology?.subtopologies ?? []
  const named = subtopologies.flatMap(({ repartitionSourceTopics, stateChangelogTopics }) => [
    ...repartitionSourceTopics,
    ...stateChangelogTopics,
  ])
  return [...new Set(named.map(({ name }) => name))]
    .filter((name) => !sources.has(name))
    .filter((name) => {
      const isOwn = name.startsWith(`${group.groupId}-`) && ENDINGS.test(name)
      if (!isOwn)
        printError(
          terminal,
          `The internal topic '${name}' is not inferred as internal and thus will not be deleted with the group '${group.groupId}'.`,
        )
      return isOwn
    })
}

/** Resolves with the text of the first error, or null. */
export function deleteInternalTopics({ client }: Context, topics: readonly string[]): Promise<string | null> {
  return deleteTopics(client, topics)
    .then(throwFirstError)
    .then(() => null, exceptionText)
}
