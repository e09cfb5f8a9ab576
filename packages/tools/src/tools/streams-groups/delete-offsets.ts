/** `--delete-offsets`: deletes the application's committed offsets for the given topics. */
import { BrokerError, deleteGroupOffsets } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { messageOf } from '../../errors/java-exception.ts'
import { column, widthOf } from '../../text/columns.ts'
import { inputPartitions } from './input-partitions.ts'
import { printError } from './print-error.ts'
import type { Context } from './context.ts'

export async function deleteOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const group = options.value('group')!
  const partitions = await inputPartitions(context, group)
  const codes = await deleteGroupOffsets(client, group, partitions, { timeoutMs })
  const rows = partitions.map((one, index) => ({
    ...one,
    error: codes[index] === ErrorCode.NONE ? null : new BrokerError(codes[index]!),
  }))
  if (rows.every(({ error }) => error === null))
    terminal.out(`Request succeeded for deleting offsets from group ${group}.\n`)
  else printError(terminal, 'Encountered some partition-level error, see the follow-up details.')
  const width = widthOf(
    rows.map(({ topic }) => topic),
    15,
  )
  const print = (topic: string, partition: string, status: string): void => {
    terminal.out(`\n${[column(topic, width), column(partition, 10), column(status, 15)].join(' ')}`)
  }
  print('TOPIC', 'PARTITION', 'STATUS')
  for (const { topic, partition, error } of rows.toSorted((one, other) =>
    `${one.topic}${one.partition}` < `${other.topic}${other.partition}` ? -1 : 1,
  )) {
    print(topic, String(partition), error === null ? 'Successful' : `Error: ${messageOf(error)}`)
  }
  terminal.out('\n')
}
