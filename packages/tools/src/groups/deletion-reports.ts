/** The output of `--delete` and `--delete-offsets` that the group tools share. */
import type { TopicPartition } from '@kavka/protocol'
import { column, widthOf } from '../text/columns.ts'
import type { Terminal } from '../tool.ts'

/** `failure` is null for a group that was deleted. */
export function printDeletedGroups(
  terminal: Terminal,
  type: 'consumer' | 'share',
  outcomes: readonly { readonly groupId: string; readonly failure: string | null }[],
): void {
  const deleted = outcomes.flatMap(({ groupId, failure }) => (failure === null ? `'${groupId}'` : [])).join(', ')
  const failed = outcomes.filter(({ failure }) => failure !== null)
  if (failed.length === 0) return terminal.out(`Deletion of requested ${type} groups (${deleted}) was successful.\n`)
  terminal.out(`\nError: Deletion of some ${type} groups failed:\n`)
  for (const { groupId, failure } of failed)
    terminal.out(`* Group '${groupId}' could not be deleted due to: ${failure}\n`)
  if (deleted !== '') terminal.out(`\nThese ${type} groups were deleted successfully: ${deleted}\n`)
}

export function printDeletedOffsets(
  terminal: Terminal,
  rows: readonly (TopicPartition & { readonly error: unknown })[],
  textOf: (error: unknown) => string,
  partitionText: (partition: number) => string = String,
): void {
  const width = widthOf(
    rows.map(({ topic }) => topic),
    15,
  )
  const print = (topic: string, partition: string, status: string): void =>
    terminal.out(`\n${[column(topic, width), column(partition, 10), column(status, 15)].join(' ')}`)
  print('TOPIC', 'PARTITION', 'STATUS')
  const sorted = rows.toSorted((a, b) => (`${a.topic}${a.partition}` < `${b.topic}${b.partition}` ? -1 : 1))
  for (const { topic, partition, error } of sorted)
    print(topic, partitionText(partition), error === null ? 'Successful' : `Error: ${textOf(error)}`)
  terminal.out('\n')
}
