/**
 * A client may learn of a new topic before the partition leader does. The client's first batch then waits for metadata,
 * and later batches queue behind that batch.
 */
import { createMetrics } from '@kavka/kernel'
import { emptyImage } from '@kavka/controller'
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { batchBaseSequence, batchProducerId, buildBatch, ErrorCode } from '@kavka/protocol'
import type { ProduceRequest } from '@kavka/protocol'
import type { AppendRequest } from '@kavka/replication'
import type { RequestContext } from '@kavka/network'
import type { MetadataStanding } from '../../lifecycle/metadata-catch-up.ts'
import { TopicMeters } from '../../meters/topic-meters.ts'
import { mayAll } from '../../security/permission.ts'
import type { BrokerServices } from '../services.ts'
import { produceHandler } from './produce.ts'
import { ProduceGate } from './produce-gate.ts'

const orders = { name: 'orders', partitions: [{ leader: 1 }] } as unknown as TopicImage
const RECORDS = [{ timestamp: 1, key: null, value: Buffer.from('a') }]

test("a connection's batches keep their order when the first one waits for metadata", async () => {
  let image: MetadataImage = emptyImage
  const asked: ((standing: MetadataStanding) => void)[] = []
  const appended: string[] = []
  const services = {
    topicMeters: new TopicMeters(createMetrics()),
    image: () => image,
    transactionAdmission: { isIdle: true },
    produceGate: new ProduceGate(),
    recordChecks: { check: () => undefined, checkEarly: () => undefined },
    metadata: { catchUp: () => new Promise<MetadataStanding>((resolve) => void asked.push(resolve)) },
    replicas: {
      append: async ({ entries }: AppendRequest) =>
        entries.map(({ records }) => {
          appended.push(`${batchProducerId(records, 0)}/${batchBaseSequence(records, 0)}`)
          return { errorCode: ErrorCode.NONE, recordErrors: [], currentLeader: null }
        }),
    },
  } as unknown as BrokerServices
  const produce = async (connectionId: string, producerId: number, baseSequence: number) => {
    const records = buildBatch(RECORDS, { producerId, producerEpoch: 0, baseSequence })
    const request = {
      transactionalId: null,
      acks: -1,
      timeoutMs: 0,
      topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
    }
    const context = { apiVersion: 12, clientId: 'test', listener: 'PLAINTEXT', connectionId } as RequestContext
    return produceHandler.handle(request as unknown as ProduceRequest, context, services, mayAll)
  }
  const answers = [produce('one', 1, 0), produce('one', 1, 1)]
  image = { ...emptyImage, topics: { byId: new Map(), byName: new Map([['orders', orders]]) } }
  answers.push(produce('one', 1, 2), produce('two', 2, 0))
  expect(appended).toEqual(['2/0'])
  for (let step = 0; step < 9; step++) {
    for (const answer of asked.splice(0).toReversed()) answer('current')
    await Promise.resolve()
  }
  await Promise.all(answers)
  expect(appended).toEqual(['2/0', '1/0', '1/1', '1/2'])
  answers.push(produce('one', 1, 3))
  expect(appended.at(-1)).toBe('1/3')
})
