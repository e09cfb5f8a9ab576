import { errorName } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { runTool } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { same, succeeded } from '../check.ts'
import { outcome } from './outcome.ts'

const TOPIC = 'payments'
const TRANSACTIONAL_ID = 'cashier'
const RECORDS = 2000
/** Just below the maximum producer epoch. The Java client bumps the epoch with each transaction. */
const EPOCH_BEFORE = 32_760

/** Checks that a producer continues with a new producer ID when its epoch is exhausted. */
export async function continueWithNewProducerId(): Promise<void> {
  const cluster = await ProcessCluster.start({ nodes: 1, properties: { 'log.flush.interval.messages': '100000' } })
  const client = new ClusterClient(cluster.bootstrap)
  try {
    await client.createTopic(TOPIC, { partitions: 3, replicationFactor: 1 })
    const producerId = await useUpEpochs(client)
    succeeded(
      await runTool('kafka-producer-perf-test', [
        '--bootstrap-server',
        cluster.bootstrap,
        '--topic',
        TOPIC,
        '--num-records',
        String(RECORDS),
        '--record-size',
        '100',
        '--throughput',
        '1000',
        '--transactional-id',
        TRANSACTIONAL_ID,
        '--transaction-duration-ms',
        '20',
      ]),
    )
    const { values, open } = await outcome(cluster.bootstrap, TOPIC)
    same([values.length, open], [RECORDS, []], 'records, open transactions')
    const { transactionStates } = await (
      await client.anyConnection()
    ).requestInVersion('DescribeTransactions', 0, { transactionalIds: [TRANSACTIONAL_ID] })
    const after = transactionStates[0]!
    same(
      [after.producerId === producerId, after.producerEpoch < EPOCH_BEFORE],
      [false, true],
      'the same producer id, an epoch of a new one',
    )
  } finally {
    client.close()
    await cluster.dispose()
  }
}

/** Each InitProducerId request bumps the epoch. */
async function useUpEpochs(client: ClusterClient): Promise<number> {
  const connection = await client.anyConnection()
  const init = async (): Promise<{ readonly producerId: number; readonly producerEpoch: number }> => {
    const answer = await connection.requestInVersion('InitProducerId', 4, {
      transactionalId: TRANSACTIONAL_ID,
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1,
    })
    if (answer.errorCode !== 0) throw new Error(`InitProducerId: ${errorName(answer.errorCode)}`)
    return answer
  }
  await eventually(
    async () => {
      const { errorCode } = await connection.requestInVersion('FindCoordinator', 2, {
        key: TRANSACTIONAL_ID,
        keyType: 1,
      })
      return errorCode === 0 && (await init()).producerEpoch >= 0
    },
    { what: 'the transactional id has a coordinator' },
  )
  for (;;) {
    const { producerId, producerEpoch } = await init()
    if (producerEpoch === EPOCH_BEFORE) return producerId
  }
}
