/** Aborts a hanging transaction by writing an abort marker to its partition. */
import { BrokerError, transactionAt, writeAbortMarker } from '@kavka/client'
import type { PartitionTransaction } from '@kavka/client'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { Change } from '../change.ts'
import type { Target } from '../plan.ts'
import { chosenPartitions, existingTopics, topicTarget } from '../topics/existing-topics.ts'

export interface TransactionAbort extends TopicPartition {
  readonly startOffset: number
  /** The producer that the user means. */
  readonly producerId?: string | undefined
  readonly producerEpoch?: number | undefined
}

export interface AbortEvidence {
  readonly topic: Target
  readonly found: Awaited<ReturnType<typeof transactionAt>>
}

export const abortTransactionChange: Change<
  TransactionAbort,
  AbortEvidence,
  PartitionTransaction | null,
  PartitionTransaction
> = {
  async read(client, { topic, partition, startOffset }) {
    const views = await existingTopics(client, [topic])
    const [chosen] = chosenPartitions(views, [partition])
    return { topic: topicTarget(views[0]!), found: await transactionAt(client, chosen!, startOffset) }
  },

  plan(input, { topic, found }) {
    const obstacle = obstacleOf(input, found)
    const steps = obstacle === null ? found!.transaction : null
    const text = `Aborts the records of producer ${steps?.producerId} with epoch ${steps?.producerEpoch} from ${whereOf(input)}. Consumers with read_committed skip them and continue.`
    return {
      summary: `Abort the hanging transaction at ${whereOf(input)}`,
      targets: [topic],
      effects: steps === null ? [] : [{ kind: 'erases', text }],
      unknown: [],
      refusals: obstacle === null ? [] : [{ code: 'INVALID_TXN_STATE', text: obstacle }],
      steps,
    }
  },

  async apply(client, steps) {
    const code = await writeAbortMarker(client, steps!)
    if (code === ErrorCode.NONE) return steps!
    throw new BrokerError(
      code,
      `Failed to abort the transaction at ${whereOf(steps!)}: ${new BrokerError(code).message}`,
    )
  },
}

function obstacleOf(input: TransactionAbort, found: AbortEvidence['found']): string | null {
  if (found === null) return `No open transaction starts at ${whereOf(input)}.`
  // A marker in one partition would break the atomicity of a transaction that can still commit.
  if (found.owner !== null)
    return `The transaction at ${whereOf(input)} is not hanging; abort it with \`kavka txn terminate ${found.owner}\`.`
  const { producerId, producerEpoch } = found.transaction
  if (
    (input.producerId ?? String(producerId)) === String(producerId) &&
    (input.producerEpoch ?? producerEpoch) === producerEpoch
  )
    return null
  return `The transaction at ${whereOf(input)} is not the chosen one: it belongs to producer ${producerId} with epoch ${producerEpoch}.`
}

function whereOf(start: TopicPartition & { readonly startOffset: number }): string {
  return `offset ${start.startOffset} of ${topicPartitionName(start)}`
}
