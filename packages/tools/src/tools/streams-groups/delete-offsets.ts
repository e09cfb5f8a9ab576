/** `--delete-offsets`: deletes the application's committed offsets for the given topics. */
import { BrokerError, deleteGroupOffsets } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { messageOf } from '../../errors/java-exception.ts'
import { printDeletedOffsets } from '../../groups/deletion-reports.ts'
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
  printDeletedOffsets(terminal, rows, messageOf)
}
