/** The fixes that depend on the client library, with that library's names for the settings. */

interface ClientAdvice {
  /** How to commit only processed records. */
  readonly commit: string
  /** How to write durably and idempotently. */
  readonly acks: string
  readonly idempotence: string
  /** How to notice a failed write. */
  readonly writeErrors: string
  readonly groupId: string
  readonly fromStart: string
}

/** Kafka's own names, for a library that is not recognized. */
const STANDARD: ClientAdvice = {
  commit: 'turn off auto-commit, and commit after processing',
  acks: 'set acks=all and enable.idempotence=true',
  idempotence: 'set enable.idempotence=true',
  writeErrors: 'check the result of every write',
  groupId: 'group.id',
  fromStart: 'auto.offset.reset=earliest',
}
const KAFKAJS: ClientAdvice = {
  commit: 'await all work in eachMessage or eachBatch, and call resolveOffset() or commitOffsets() only after that',
  acks: 'pass acks: -1 to send() and idempotent: true to producer()',
  idempotence: 'pass idempotent: true to producer()',
  writeErrors: 'await every send(), and do not swallow its error',
  groupId: 'groupId',
  fromStart: 'fromBeginning: true',
}
const PYTHON: ClientAdvice = {
  commit: 'set enable_auto_commit=False, and call commit() after processing',
  acks: "set acks='all' and enable_idempotence=True",
  idempotence: 'set enable_idempotence=True',
  writeErrors: 'call get() on the result of every send()',
  groupId: 'group_id',
  fromStart: "auto_offset_reset='earliest'",
}

const ADVICE = {
  librdkafka: {
    ...STANDARD,
    commit: 'set enable.auto.offset.store=false, and store or commit each offset after processing',
    writeErrors: 'check the error of every delivery report',
  },
  'the Java client': {
    ...STANDARD,
    commit: 'set enable.auto.commit=false, and call commitSync() after processing',
    writeErrors: 'check the Future or Callback of every send()',
  },
  kafkajs: {
    ...KAFKAJS,
    // Its retry skips every broker that has responded, even if that broker has become the leader of a failed partition.
    writeErrors: `${KAFKAJS.writeErrors}. Send to one partition per call, because during a failover kafkajs can resolve a send() without writing some partitions`,
  },
  'kavka/client': KAFKAJS,
  '@confluentinc/kafka-javascript': {
    ...STANDARD,
    commit: 'await all work in eachMessage or eachBatch, or set enable.auto.commit=false and commit after processing',
  },
  'kafka-python': PYTHON,
  aiokafka: { ...PYTHON, writeErrors: 'use send_and_wait()' },
  'franz-go': {
    commit: 'use kgo.DisableAutoCommit(), and call CommitRecords() after processing',
    acks: 'use kgo.RequiredAcks(kgo.AllISRAcks()), and remove kgo.DisableIdempotentWrite()',
    idempotence: 'remove kgo.DisableIdempotentWrite()',
    writeErrors: 'check the error of every Produce() or ProduceSync()',
    groupId: 'kgo.ConsumerGroup()',
    fromStart: 'kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())',
  },
  Sarama: {
    commit: 'call MarkMessage() only after processing',
    acks: 'set Producer.RequiredAcks=WaitForAll, Producer.Idempotent=true and Net.MaxOpenRequests=1',
    idempotence: 'set Producer.Idempotent=true, Producer.RequiredAcks=WaitForAll and Net.MaxOpenRequests=1',
    writeErrors: 'check the error of SendMessage(), or read Errors()',
    groupId: 'group ID',
    fromStart: 'Consumer.Offsets.Initial=OffsetOldest',
  },
} satisfies Record<string, ClientAdvice>

export type ClientLibrary = keyof typeof ADVICE

/** Turns a clause into a sentence that names the library, if it is known. */
export function adviceFor(library: ClientLibrary | null, clauseOf: (advice: ClientAdvice) => string): string {
  if (library !== null) return `With ${library}, ${clauseOf(ADVICE[library])}.`
  return `${clauseOf(STANDARD).replace(/^./, (letter) => letter.toUpperCase())}.`
}
