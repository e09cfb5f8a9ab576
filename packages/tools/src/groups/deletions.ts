/** The parts of `--delete` and `--delete-offsets` that the group tools share. */
import { BrokerError, deleteGroup, deleteGroupOffsets } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { exceptionText } from '../errors/java-exception.ts'
import { FITTED } from '../text/columns.ts'
import type { Terminal } from '../tool.ts'
import { printTable } from './group-tables.ts'
import { printError } from './group-tool.ts'
import type { GroupContext } from './group-tool.ts'

type PartitionOutcome = TopicPartition & { readonly error: BrokerError | null }

/** Deletes the groups for which `refusalOf` has no error text, and prints the result. Returns the deleted groups. */
export async function deleteAndReport(
  { client, terminal, timeoutMs }: GroupContext,
  type: 'consumer' | 'share' | 'streams',
  groupIds: readonly string[],
  refusalOf: (groupId: string) => string | null = () => null,
): Promise<string[]> {
  const failures = await Promise.all(
    groupIds.map(async (id) => refusalOf(id) ?? deleteGroup(client, id, { timeoutMs }).then(() => null, exceptionText)),
  )
  const deleted = groupIds.filter((_, index) => failures[index] === null)
  const names = deleted.length === 0 && type !== 'streams' ? '' : `'${deleted.join("', '")}'`
  if (deleted.length === groupIds.length) {
    terminal.out(`Deletion of requested ${type} groups (${names}) was successful.\n`)
    return deleted
  }
  printError(terminal, `Deletion of some ${type} groups failed:`)
  for (const [index, failure] of failures.entries())
    if (failure !== null) terminal.out(`* Group '${groupIds[index]}' could not be deleted due to: ${failure}\n`)
  if (deleted.length > 0)
    terminal.out(`\nThese ${type} groups were deleted successfully: ${names}${type === 'streams' ? '.' : ''}\n`)
  return deleted
}

/** Rejects on a group-level error. */
export async function deleteCommittedOffsets(
  { client, timeoutMs }: GroupContext,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<PartitionOutcome[]> {
  const codes = await deleteGroupOffsets(client, group, partitions, { timeoutMs })
  return partitions.map((one, index) => ({ ...one, error: codes[index] ? new BrokerError(codes[index]) : null }))
}

export function printDeletedOffsets(
  terminal: Terminal,
  rows: readonly PartitionOutcome[],
  textOf: (error: unknown) => string,
  partitionText: (partition: number) => string = String,
): void {
  const sorted = rows.toSorted((a, b) => (`${a.topic}${a.partition}` < `${b.topic}${b.partition}` ? -1 : 1))
  printTable(terminal, sorted, [
    ['TOPIC', FITTED, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => partitionText(partition)],
    ['STATUS', 15, ({ error }) => (error === null ? 'Successful' : `Error: ${textOf(error)}`)],
  ])
}
