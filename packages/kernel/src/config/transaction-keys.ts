import { boolean, int, short } from './config-key.ts'

/** Settings for transactions and the transaction state topic. */
export const transactionKeys = {
  transactionMaxTimeoutMs: int('transaction.max.timeout.ms', {
    default: 900000,
    min: 1,
    importance: 'HIGH',
    doc: 'Maximum transaction timeout that a producer can request.',
  }),
  transactionalIdExpirationMs: int('transactional.id.expiration.ms', {
    default: 604800000,
    min: 1,
    importance: 'HIGH',
    doc: 'A transactional ID expires after it has been idle for this long, or earlier if the node holds very many IDs.',
  }),
  transactionStateLogNumPartitions: int('transaction.state.log.num.partitions', {
    default: 50,
    min: 1,
    importance: 'HIGH',
    doc: 'Number of partitions of __transaction_state when it is created.',
  }),
  transactionStateLogReplicationFactor: short('transaction.state.log.replication.factor', {
    default: 3,
    min: 1,
    importance: 'HIGH',
    doc: 'Replication factor of __transaction_state.',
  }),
  transactionStateLogMinIsr: int('transaction.state.log.min.isr', {
    default: 2,
    min: 1,
    importance: 'HIGH',
    doc: 'min.insync.replicas of __transaction_state when it is created.',
  }),
  transactionStateLogSegmentBytes: int('transaction.state.log.segment.bytes', {
    default: 104857600,
    min: 1,
    importance: 'HIGH',
    doc: 'segment.bytes of __transaction_state when it is created. Values below 1048576 are raised to 1048576.',
  }),
  transactionStateLogLoadBufferSize: int('transaction.state.log.load.buffer.size', {
    default: 5242880,
    min: 1,
    importance: 'HIGH',
    doc: 'Size of each read from __transaction_state while the coordinator loads transactional IDs.',
  }),
  transactionPartitionVerificationEnable: boolean('transaction.partition.verification.enable', {
    default: true,
    importance: 'LOW',
    scope: 'cluster-wide',
    doc: 'Whether a leader verifies that the partition was added to the transaction before it appends records. Applies to clients that do not use transaction.version 2.',
  }),
  addPartitionsToTxnRetryBackoffMs: int('add.partitions.to.txn.retry.backoff.ms', {
    default: 20,
    min: 1,
    importance: 'HIGH',
    doc: 'Maximum backoff before a leader retries adding a partition while the previous transaction is completing. The first backoff is 1 ms.',
  }),
  addPartitionsToTxnRetryBackoffMaxMs: int('add.partitions.to.txn.retry.backoff.max.ms', {
    default: 1000,
    min: 0,
    importance: 'HIGH',
    doc: 'Total time for which a leader retries adding a partition to a transaction.',
  }),
} as const
