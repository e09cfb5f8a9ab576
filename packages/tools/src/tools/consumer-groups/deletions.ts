import { BrokerError } from '@kavka/client'
import { ErrorCode, javaStringHash } from '@kavka/protocol'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { deleteAndReport, deleteCommittedOffsets, printDeletedOffsets } from '../../groups/deletions.ts'
import { printError } from '../../groups/group-tool.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import type { Context } from './checks.ts'
import { groupIdsOf } from './list-groups.ts'
import { partitionsIn } from './topic-arguments.ts'

const OF_THE_GROUP: readonly number[] = [
  ErrorCode.INVALID_GROUP_ID,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.NON_EMPTY_GROUP,
]
const OF_PARTITIONS: readonly number[] = [
  ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]

/** `--delete`: deletes empty groups. */
export async function deleteGroups(context: Context): Promise<void> {
  await deleteAndReport(context, 'consumer', inHashOrder(await groupIdsOf(context), javaStringHash))
}

/** `--delete-offsets`: deletes a group's committed offsets for the given topics. */
export async function deleteOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const group = options.value('group')!
  const { partitions, unknownTopics } = await partitionsIn(client, options.values('topic'), timeoutMs)
  // The overall error is the group-level error or the first partition error, as in Kafka's Admin client.
  const { error, outcomes } = await deleteCommittedOffsets(context, group, partitions).then(
    (outcomes) => ({ error: outcomes.find(({ error }) => error !== null)?.error ?? null, outcomes }),
    (error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
      return { error, outcomes: partitions.map((one) => ({ ...one, error })) }
    },
  )
  if (error === null) terminal.out(`Request succeeded for deleting offsets from group ${group}.\n`)
  else if (OF_THE_GROUP.includes(error.code)) printError(terminal, messageOf(new BrokerError(error.code)))
  else if (OF_PARTITIONS.includes(error.code))
    printError(terminal, 'Encountered some partition-level error, see the follow-up details.')
  else printError(terminal, `Encountered some unknown error: ${error.errorName}`)
  const unknown = new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const rows = [...outcomes, ...unknownTopics.map((topic) => ({ topic, partition: -1, error: unknown }))]
  printDeletedOffsets(terminal, rows, exceptionText, (partition) => (partition < 0 ? '-' : String(partition)))
}
