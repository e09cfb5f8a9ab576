import { buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { runHere } from '../../compat/tools/run-here.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const HOUR_MS = 3_600_000

/** Creates a hanging transaction, as a leader could before KIP-890. */
async function leaveOpen(client: ClusterClient, topic: string): Promise<void> {
  const { producerId, producerEpoch } = await client.producerId()
  const records = buildBatch([{ timestamp: Date.now() - HOUR_MS, key: null, value: Buffer.from('torn') }], {
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
  })
  const connection = await client.anyConnection()
  const { responses } = await connection.requestInVersion('Produce', 11, {
    transactionalId: 'gone',
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
  })
  expect(errorName(responses[0]!.partitionResponses[0]!.errorCode)).toBe('NONE')
}

/** Creates a hanging transaction with offsets for the group `readers`. Returns a function that fetches them. */
async function leaveOffsetsOpen(client: ClusterClient, topic: string): Promise<() => Promise<string>> {
  const connection = await client.anyConnection()
  const { producerId, producerEpoch } = await client.producerId()
  const offsets = {
    name: topic,
    partitions: [{ partitionIndex: 0, committedOffset: 3, committedLeaderEpoch: -1, committedMetadata: '' }],
  }
  await eventually(
    async () => {
      const coordinators = await connection.requestInVersion('FindCoordinator', 4, {
        keyType: 0,
        coordinatorKeys: ['readers'],
      })
      if (coordinators.coordinators[0]!.errorCode !== 0) return false
      const { topics } = await connection.requestInVersion('TxnOffsetCommit', 4, {
        transactionalId: 'gone',
        groupId: 'readers',
        producerId,
        producerEpoch,
        generationId: -1,
        memberId: '',
        groupInstanceId: null,
        topics: [offsets],
      })
      return topics[0]!.partitions[0]!.errorCode === 0
    },
    { what: 'the offsets are committed' },
  )
  return async () => {
    const { groups } = await connection.requestInVersion('OffsetFetch', 8, {
      groups: [{ groupId: 'readers', topics: [{ name: topic, partitionIndexes: [0] }] }],
      requireStable: true,
    })
    return errorName(groups[0]!.topics[0]!.partitions[0]!.errorCode)
  }
}

test('a hanging transaction is counted, listed and can be aborted', async () => {
  const cluster = await ProcessCluster.start({
    nodes: 1,
    properties: { 'transaction.partition.verification.enable': 'false' },
  })
  const client = new ClusterClient(cluster.bootstrap)
  const late = async (): Promise<string | undefined> => {
    const text = await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()
    return /^kafka_server_replicamanager_partitionswithlatetransactionscount (\d+)$/m.exec(text)?.[1]
  }
  const transactions = async (...args: readonly string[]): Promise<string[]> => {
    const { stdout, stderr, exitCode } = await runHere(
      'kafka-transactions',
      ['--bootstrap-server', cluster.bootstrap, ...args],
      '',
    )
    expect({ stderr, exitCode }).toEqual({ stderr: '', exitCode: 0 })
    return stdout.trimEnd().split('\n').slice(1)
  }
  try {
    await client.createTopic('orders', { partitions: 1, replicationFactor: 1 })
    expect(await late()).toBe('0')
    await leaveOpen(client, 'orders')
    expect(await late()).toBe('1')
    const [hanging, ...others] = await transactions('find-hanging', '--broker-id', '1')
    expect(others).toEqual([])
    expect(hanging).toMatch(/^orders\s+0\s+\d+\s+0\s+-1\s+0\s+\d+\s+60\s*$/)
    await transactions('abort', '--topic', 'orders', '--partition', '0', '--start-offset', '0')
    await eventually(async () => (await late()) === '0', { what: 'no transaction is late' })
    expect(await transactions('find-hanging', '--topic', 'orders')).toEqual([])

    const readOffsets = await leaveOffsetsOpen(client, 'orders')
    expect(await readOffsets()).toBe('UNSTABLE_OFFSET_COMMIT')
    const offsets = ['--topic', '__consumer_offsets'] as const
    const found = await transactions('find-hanging', ...offsets, '--max-transaction-timeout', '0')
    const [, partition, , , , startOffset] = found[0]!.split(/\s+/)
    await transactions('abort', ...offsets, '--partition', partition!, '--start-offset', startOffset!)
    expect(await readOffsets()).toBe('NONE')
  } finally {
    client.close()
    await cluster.dispose()
  }
}, 60_000)
