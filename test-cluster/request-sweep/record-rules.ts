/** The rules for the APIs of records and transactions. */
import type { ApiRules, Entry, Setting } from './api-rule.ts'
import { WIDE } from './large-state.ts'
import { SESSION_MS } from './metered-cluster.ts'

const producerOf = async ({ state, name }: Setting) => ({ transactionalId: name, ...(await state.initProducer(name)) })

export const recordRules: ApiRules = {
  Produce: { values: ({ state }) => ({ acks: -1, records: state.batch() }) },
  Fetch: {
    values: () => ({ sessionEpoch: 0, partitionMaxBytes: 1_000_000 }),
    isListing: ['topics', 'topics.partitions'],
  },
  ListOffsets: { values: () => ({ replicaId: -1, timestamp: 0 }) },
  Metadata: { values: () => ({ name: null }), all: ['topics'], isListing: [''] },
  DeleteRecords: { values: () => ({ offset: 0 }) },
  DescribeTopicPartitions: { values: () => ({ cursor: null }), isListing: ['topics'] },
  DescribeLogDirs: { all: ['topics'], isListing: ['', 'topics', 'topics.partitions'] },
  AlterReplicaLogDirs: { values: () => ({ path: '/data' }) },
  CompactLogs: { values: () => ({ endOffset: 1 }) },
  ReadReplicaBatches: { values: () => ({ endOffset: 1 }) },
  InitProducerId: { values: ({ name }) => ({ transactionalId: name, transactionTimeoutMs: SESSION_MS }) },
  AddPartitionsToTxn: {
    async values(setting) {
      const producer = await producerOf(setting)
      const { transactionalId, producerId, producerEpoch } = producer
      const old = { v3AndBelowTransactionalId: transactionalId, v3AndBelowProducerId: producerId }
      if (setting.list.startsWith('v3')) return { ...old, v3AndBelowProducerEpoch: producerEpoch }
      return { ...producer, ...existingProducers(setting) }
    },
  },
  AddOffsetsToTxn: { values: async (setting) => ({ ...(await producerOf(setting)), groupId: 'consumer-large' }) },
  TxnOffsetCommit: { values: async (setting) => ({ ...(await producerOf(setting)), groupId: setting.name }) },
  EndTxn: { values: ({ state, name }) => state.beginTransaction(name, WIDE, state.size) },
  WriteTxnMarkers: { values: () => ({ producerId: ({ index }) => 10 ** 9 + index }) },
  DescribeTransactions: {
    values: ({ isRepeated }) => ({ transactionalIds: ({ index }) => `transaction-${isRepeated ? 'large' : index}` }),
  },
  ListTransactions: {
    values: ({ state }) => ({
      stateFilters: ({ index }) => (index === 0 ? 'Ongoing' : `state-${index}`),
      producerIdFilters: ({ index }) => state.producerIds[index],
      transactionalIdPattern: 'transaction-.*',
    }),
    isListing: ['producerIdFilters'],
  },
}

function existingProducers({ state, list }: Setting) {
  if (list !== 'transactions') return {}
  return {
    transactionalId: ({ index }: Entry) => `transaction-${index}`,
    producerId: ({ index }: Entry) => state.producerIds[index],
  }
}
