/** The parts of `--list` that the group tools share. */
import type { ListedGroup } from '@kavka/client'
import { column, widthOf } from '../text/columns.ts'
import type { Terminal } from '../tool.ts'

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

export function chosenStates(
  options: { value(name: 'state'): string | undefined; refuse(message: string): never },
  states: readonly string[],
): readonly string[] {
  return chosenWords(options.value('state'), states, (input) =>
    options.refuse(`Invalid state list '${input}'. Valid states are: ${states.join(', ')}`),
  )
}

/** Prints group names, or a table with states. */
export function printGroups(groups: readonly ListedGroup[], terminal: Terminal, hasStates: boolean): void {
  const width = widthOf(
    groups.map(({ groupId }) => groupId),
    15,
  )
  if (hasStates) terminal.out(`${column('GROUP', width)} STATE\n`)
  for (const { groupId, state } of groups)
    terminal.out(hasStates ? `${column(groupId, width)} ${state}\n` : `${groupId}\n`)
}
