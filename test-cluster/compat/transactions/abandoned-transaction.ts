import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { buildBatch, errorName } from '@kavka/protocol'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { pythonWith } from '../python-environment.ts'
import { pythonArguments } from './outcome.ts'

const HOUR_MS = 3_600_000

/** Starts a producer that writes to the partitions in a transaction, and kills it before the transaction ends. */
export async function abandon(
  bootstrap: string,
  topic: string,
  transactionalId: string,
  partitions: readonly number[],
): Promise<void> {
  const producer = spawn(
    pythonWith('confluent-kafka'),
    pythonArguments('abandon.py', [bootstrap, topic, transactionalId, ...partitions.map(String)]),
  )
  let [output, errors] = ['', '']
  producer.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()))
  producer.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()))
  const exited = once(producer, 'exit')
  const hasEnded = (): boolean => producer.exitCode !== null
  try {
    await eventually(
      () => {
        if (hasEnded()) throw new Error(`the producer ended with ${producer.exitCode}: ${errors}`)
        return output.includes('open')
      },
      { what: `${transactionalId} has a transaction`, withinMs: 120_000, fatal: hasEnded },
    )
  } finally {
    producer.kill('SIGKILL')
    await exited
  }
}

export interface LateBatch {
  readonly topic: string
  readonly partition: number
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * Creates a hanging transaction by writing a batch after its transaction has ended. A leader accepts such a batch only
 * if `transaction.partition.verification.enable` is false, which is the behavior before KIP-890.
 */
export async function arriveLate(
  client: ClusterClient,
  { topic, partition, transactionalId, producerId, producerEpoch }: LateBatch,
): Promise<void> {
  const records = buildBatch([{ timestamp: Date.now() - HOUR_MS, key: null, value: Buffer.from('late') }], {
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
  })
  await eventually(
    async () => {
      const leader = await client.leader(topic, partition)
      const { responses } = await leader!.connection.requestInVersion('Produce', 11, {
        transactionalId,
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
      })
      const { errorCode } = responses[0]!.partitionResponses[0]!
      if (errorCode !== 0) throw new Error(errorName(errorCode))
      return true
    },
    { what: `the late batch of ${transactionalId} is written` },
  )
}
