import { TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import { same } from '../check.ts'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { abandon, arriveLate } from './abandoned-transaction.ts'
import type { Row, TransactionsCommand } from './transactions-command.ts'

/**
 * The partitions that a producer writes to, and the partition that receives a late batch after the transaction has
 * ended.
 */
export interface AbandonedTransaction {
  readonly topic: string
  readonly transactionalId: string
  readonly written: readonly number[]
  readonly late: number
}

interface Producer {
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * Finds and ends a killed producer's transactions with one implementation of `kafka-transactions`, and verifies the
 * output at each step.
 */
export class Operator {
  readonly #command: TransactionsCommand
  readonly #client: ClusterClient
  /** How long to keep repeating the same checks while brokers are being killed. */
  readonly #repeatForMs: number

  constructor(command: TransactionsCommand, client: ClusterClient, repeatForMs: number) {
    this.#command = command
    this.#client = client
    this.#repeatForMs = repeatForMs
  }

  async end(transaction: AbandonedTransaction): Promise<void> {
    const { topic, transactionalId, written, late } = transaction
    await abandon(this.#command.bootstrap, topic, transactionalId, written)
    const producer = await this.#describe(transactionalId)
    await this.#againAndAgain(() => this.#expectOpen(transaction, producer))
    await this.#command.answer('forceTerminateTransaction', { transactionalId })
    await this.#againAndAgain(() => this.#expectEnded(transaction, producer))
    await arriveLate(this.#client, { topic, partition: late, transactionalId, ...producer })
    const startOffset = await this.#startOffset(topic, late, producer)
    await this.#againAndAgain(async () =>
      same(await this.#hanging(topic, producer), [[String(late), startOffset]], 'what hangs'),
    )
    await this.#command.answer(
      'abort',
      { topic, partition: late, 'start-offset': startOffset! },
      /Could not find any open transactions/,
    )
    await this.#againAndAgain(async () => {
      same(
        [await this.#startOffset(topic, late, producer), await this.#hanging(topic, producer)],
        [null, []],
        'what hangs after it was aborted',
      )
    })
  }

  async #againAndAgain(check: () => Promise<void>): Promise<void> {
    const endMs = performance.now() + this.#repeatForMs
    do await check()
    while (performance.now() < endMs)
  }

  /** The coordinator and the leaders both know the transaction, so it is open but not hanging. */
  async #expectOpen({ topic, transactionalId, written }: AbandonedTransaction, producer: Producer): Promise<void> {
    same(
      await this.#listed(transactionalId),
      [String(producer.producerId), 'Ongoing'],
      `${transactionalId}, as it is listed`,
    )
    const partitions = written.map((partition) => `${topic}-${partition}`)
    same(
      await this.#describe(transactionalId),
      { ...producer, state: 'Ongoing', partitions },
      `${transactionalId}, as it is described`,
    )
    for (const partition of written) {
      same(
        (await this.#startOffset(topic, partition, producer)) === null,
        false,
        `${transactionalId} has ended in partition ${partition}`,
      )
    }
    same(await this.#hanging(topic, producer), [], `${transactionalId} hangs`)
  }

  async #expectEnded({ topic, transactionalId, written }: AbandonedTransaction, producer: Producer): Promise<void> {
    same(
      (await this.#listed(transactionalId))?.[1],
      'Empty',
      `${transactionalId}, as it is listed when it was terminated`,
    )
    const { state, partitions } = await this.#describe(transactionalId)
    same([state, partitions], ['Empty', []], `${transactionalId}, as it is described when it was terminated`)
    for (const partition of written)
      same(
        await this.#startOffset(topic, partition, producer),
        null,
        `start of ${transactionalId} in partition ${partition}`,
      )
  }

  async #listed(transactionalId: string): Promise<readonly unknown[] | undefined> {
    const row = (await this.#wholeList()).find((one) => one['TransactionalId'] === transactionalId)
    return row === undefined ? undefined : [row['ProducerId'], row['TransactionState']]
  }

  /**
   * `list` queries each broker separately and waits for a dead broker to return. It can therefore miss transactions
   * whose coordinator has moved. If the tool does not detect such a move, repeat the command until no coordinator moves
   * while it runs.
   */
  async #wholeList(): Promise<Row[]> {
    if (this.#command.noticesMoves) return await this.#command.rows('list')
    for (;;) {
      const before = await this.#coordinatorEpochs()
      const rows = await this.#command.rows('list')
      if ((await this.#coordinatorEpochs()) === before) return rows
    }
  }

  async #coordinatorEpochs(): Promise<string> {
    return (await this.#client.partitions(TRANSACTION_STATE_TOPIC)).map(({ leaderEpoch }) => leaderEpoch).join()
  }

  async #describe(
    transactionalId: string,
  ): Promise<Producer & { readonly state: string; readonly partitions: readonly string[] }> {
    const [row] = await this.#command.rows('describe', { 'transactional-id': transactionalId })
    const { ProducerId, ProducerEpoch, TransactionState, TopicPartitions } = row!
    const partitions = TopicPartitions!
      .split(',')
      .filter((name) => name !== '')
      .toSorted()
    return {
      producerId: Number(ProducerId),
      producerEpoch: Number(ProducerEpoch),
      state: TransactionState!,
      partitions,
    }
  }

  /** Returns null if the producer has no open transaction in the partition. */
  async #startOffset(topic: string, partition: number, { producerId }: Producer): Promise<string | null> {
    const producers = await this.#command.rows('describe-producers', { topic, partition })
    const startOffset =
      producers.find((row) => row['ProducerId'] === String(producerId))?.['CurrentTransactionStartOffset'] ?? 'None'
    return startOffset === 'None' ? null : startOffset
  }

  /** Returns the partitions and start offsets of the producer's hanging transactions. */
  async #hanging(topic: string, { producerId }: Producer): Promise<unknown[]> {
    const found = await this.#command.rows('find-hanging', { topic })
    return found
      .filter((row) => row['ProducerId'] === String(producerId))
      .map((row) => [row['Partition'], row['StartOffset']])
  }
}
