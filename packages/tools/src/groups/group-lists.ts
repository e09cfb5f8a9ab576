/** How the group tools select groups, and the parts of `--list` that they share. */
import type { ListedGroup } from '@kavka/client'
import { javaStringHash } from '@kavka/protocol'
import { FITTED, tableText } from '../text/columns.ts'
import { inHashOrder } from '../text/java-hash-order.ts'
import type { GroupContext } from './group-tool.ts'

/** Parses a comma-separated list of `words`, ignoring case. */
export function chosenWords(
  input: string | undefined,
  words: readonly string[],
  refuse: (input: string) => never,
): readonly string[] {
  if (input === undefined || input === '') return []
  return input
    .split(',')
    .map((part) => words.find((word) => word.toLowerCase() === part.trim().toLowerCase()) ?? refuse(input))
}

export function chosenStates({ options }: GroupContext, states: readonly string[]): readonly string[] {
  return chosenWords(options.value('state'), states, (input) =>
    options.refuse(`Invalid state list '${input}'. Valid states are: ${states.join(', ')}`),
  )
}

/** Returns the groups given with `--group`, or those of `list` for `--all-groups`. */
export async function chosenGroups(
  context: GroupContext,
  list: (context: GroupContext) => Promise<readonly ListedGroup[]>,
): Promise<readonly string[]> {
  if (!context.options.has('all-groups')) return [...new Set(context.options.values('group'))]
  return (await list(context)).map(({ groupId }) => groupId)
}

export function inJavaOrder(groups: readonly ListedGroup[]): readonly ListedGroup[] {
  return inHashOrder(groups, ({ groupId }) => javaStringHash(groupId))
}

/** Prints group names, or a table for `--state`. */
export function printGroups({ options, terminal }: GroupContext, groups: readonly ListedGroup[]): void {
  if (!options.has('state')) return terminal.out(groups.map(({ groupId }) => `${groupId}\n`).join(''))
  terminal.out(
    tableText(groups, [
      ['GROUP', FITTED, ({ groupId }) => groupId],
      ['STATE', 0, ({ state }) => state],
    ]),
  )
}
