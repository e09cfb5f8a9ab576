import { describeProducersRequestCodec, initProducerIdRequestCodec, initProducerIdResponseCodec } from '@kavka/protocol'
import type { Encodable, InitProducerIdRequest } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { casesOf, scenario } from '../case.ts'
import { record, write } from './prepared.ts'

/** Apache Kafka returns a retriable error until it has allocated the first producer ID, so wait for that. */
const once = (request: Encodable<InitProducerIdRequest>) =>
  scenario<InitProducerIdRequest>({
    before: ({ side }) =>
      eventually(
        async () => {
          const { errorCode } = await side.ask(initProducerIdRequestCodec, initProducerIdResponseCodec, 4, NEW)
          return errorCode === 0
        },
        { what: 'producer ids are given' },
      ).then(() => {}),
    request: () => request,
  })

const NEW = { transactionalId: null, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 }

export const initProducerIdCases = casesOf(initProducerIdRequestCodec, {
  'an idempotent producer': once(NEW),
  'a time-out that does not matter': once({ ...NEW, transactionTimeoutMs: 0 }),
  'an id without an epoch': { ...NEW, producerId: 5 },
  'an epoch without an id': { ...NEW, producerEpoch: 5 },
  'an id with an epoch': { ...NEW, producerId: 5, producerEpoch: 5 },
  'an empty transactional id': { ...NEW, transactionalId: '' },
})

export const describeProducersCases = casesOf(describeProducersRequestCodec, {
  'an idempotent producer': scenario({
    before: async ({ side, fresh }) => {
      const name = fresh('t')
      await side.createTopic({ name })
      await write(side, name, 0, [record(side, 0), record(side, 1)], {
        producerId: 800,
        producerEpoch: 2,
        baseSequence: 0,
      })
      return name
    },
    request: (_, name) => ({ topics: [{ name, partitionIndexes: [0] }] }),
  }),
  'partitions without producers': { topics: [{ name: 'orders', partitionIndexes: [0, 1] }] },
  'a missing partition': { topics: [{ name: 'orders', partitionIndexes: [9] }] },
  'a missing topic': { topics: [{ name: 'missing', partitionIndexes: [0] }] },
  'a name that no topic can have': { topics: [{ name: 'with blank', partitionIndexes: [0] }] },
})
