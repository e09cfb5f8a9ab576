/** `--delete-offsets`: deletes a group's committed offsets for the given topics. */
import { BrokerError, deleteGroupOffsets } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { printDeletedOffsets } from '../../groups/deletion-reports.ts'
import type { Context } from './context.ts'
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

interface Outcome extends TopicPartition {
  readonly error: unknown
}

export async function deleteOffsets(context: Context): Promise<void> {
  const { client, options, terminal, timeoutMs } = context
  const group = options.value('group')!
  const { partitions, unknownTopics } = await partitionsIn(client, options.values('topic'), timeoutMs)
  const { error, outcomes } = await deleteAll(context, group, partitions)
  const rows = [
    ...outcomes,
    ...unknownTopics.map((topic) => ({
      topic,
      partition: -1,
      error: new BrokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
    })),
  ]
  if (error === null) terminal.out(`Request succeeded for deleting offsets from group ${group}.\n`)
  else if (OF_THE_GROUP.includes(error.code)) terminal.out(`\nError: ${messageOf(new BrokerError(error.code))}\n`)
  else if (OF_PARTITIONS.includes(error.code))
    terminal.out('\nError: Encountered some partition-level error, see the follow-up details.\n')
  else terminal.out(`\nError: Encountered some unknown error: ${error.errorName}\n`)
  printDeletedOffsets(terminal, rows, exceptionText, (partition) => (partition < 0 ? '-' : String(partition)))
}

/** The overall error is the group-level error or the first partition error, as in Kafka's Admin client. */
async function deleteAll(
  { client, timeoutMs }: Context,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<{ readonly error: BrokerError | null; readonly outcomes: readonly Outcome[] }> {
  try {
    const codes = await deleteGroupOffsets(client, group, partitions, { timeoutMs })
    const outcomes = partitions.map((one, index) => ({
      ...one,
      error: codes[index] === ErrorCode.NONE ? null : new BrokerError(codes[index]!),
    }))
    return { error: outcomes.find(({ error }) => error !== null)?.error ?? null, outcomes }
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error
    return { error, outcomes: partitions.map((one) => ({ ...one, error })) }
  }
}
