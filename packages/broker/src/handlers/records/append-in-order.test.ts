/** Tests several Produce requests on one connection while the first request waits for its transaction coordinator. */
import { createMetrics } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import type { TopicImage } from '@kavka/controller'
import { batchProducerId, buildBatch, ErrorCode } from '@kavka/protocol'
import type { ProduceRequest } from '@kavka/protocol'
import type { AppendRequest, ReplicaManager } from '@kavka/replication'
import { VirtualScheduler } from '@kavka/testkit'
import type { RequestContext } from '@kavka/network'
import { TransactionAdmission } from '@kavka/coordinator'
import type { PartitionVerifier } from '@kavka/coordinator'
import { TopicMeters } from '../../meters/topic-meters.ts'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { produceHandler } from './produce.ts'
import { ProduceGate } from './produce-gate.ts'

const orders = { name: 'orders', partitions: [{ leader: 1 }] } as unknown as TopicImage
const RECORDS = [{ timestamp: 1, key: null, value: Buffer.from('a') }]

test.each([null, 'tx'])(
  'batches queued behind a waiting batch keep their order (transactional ID %s)',
  async (transactionalId) => {
    const scheduler = new VirtualScheduler()
    const appended: number[] = []
    const replicas = {
      partition: () => ({
        role: 'leader',
        leaderEpoch: 0,
        log: { hasOpenTransaction: () => false, knowsProducer: () => false },
      }),
      append: async ({ entries }: AppendRequest) =>
        entries.map(({ records }) => {
          appended.push(batchProducerId(records, 0))
          return { errorCode: ErrorCode.NONE, recordErrors: [], currentLeader: null }
        }),
    } as unknown as ReplicaManager
    const questions = {
      ask: () => new Promise<number>((resolve) => void scheduler.after(50, () => resolve(ErrorCode.NONE))),
    } as unknown as PartitionVerifier
    const services = {
      replicas,
      scheduler,
      produceGate: new ProduceGate(),
      recordChecks: { check: () => undefined, checkEarly: () => undefined },
      topicMeters: new TopicMeters(createMetrics()),
      image: () => ({ ...emptyImage, topics: { byId: new Map(), byName: new Map([['orders', orders]]) } }),
      transactionAdmission: new TransactionAdmission(
        { verifies: () => true, retryMs: 20, retryMsMax: 100 },
        { questions, replicas, scheduler },
      ),
    } as unknown as BrokerServices
    const produce = (producerId: number, id: string | null): void => {
      const records = buildBatch(RECORDS, { producerId, producerEpoch: 0, baseSequence: 0, transactional: id !== null })
      const request = {
        transactionalId: id,
        acks: -1,
        timeoutMs: 0,
        topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
      }
      const context = { apiVersion: 12, clientId: 'test', listener: 'PLAINTEXT', connectionId: 'one' } as RequestContext
      void produceHandler.handle(request as unknown as ProduceRequest, context, services, mayAll)
    }
    produce(1, 'tx')
    produce(2, transactionalId)
    await scheduler.advance(200)
    expect(appended).toEqual([1, 2])
  },
)
