import { batchesIn, batchProducerId, ErrorCode, recordsOf } from '@kavka/protocol'
import type { Encodable, ProduceRequest, ProduceResponse } from '@kavka/protocol'
import type { BrokerCall, SandboxRecord } from './sandbox.ts'

/** One attempt of the program to write one record. */
export interface Write {
  readonly topic: string
  readonly partition: number
  readonly content: string
  readonly nodeId: number
  readonly acks: number
  readonly isIdempotent: boolean
  /** The same for all attempts of an idempotent producer, whose retries are stored once. */
  readonly identity: string
  /** Whether the program may rely on the write. A transactional write is acknowledged by its commit. */
  isAcknowledged: boolean
}

type Call = Pick<BrokerCall, 'nodeId' | 'request' | 'topicNameOf'>

/** Records what the program sent to its output topics, and what the brokers acknowledged. */
export class WriteLedger {
  readonly writes: Write[] = []
  readonly #isOutput: (topic: string) => boolean
  readonly #openTransactions = new Map<string, Write[]>()

  constructor(isOutput: (topic: string) => boolean) {
    this.#isOutput = isOutput
  }

  /** Must precede the execution of the request, which modifies its buffers. */
  received(call: Call): Write[] {
    const { acks, topicData } = call.request as ProduceRequest
    const first = this.writes.length
    for (const { name, topicId, partitionData } of topicData) {
      const topic = name || (call.topicNameOf(topicId) ?? '')
      if (!this.#isOutput(topic)) continue
      for (const { index, records } of partitionData)
        if (records !== null) this.#add(records, { topic, partition: index, nodeId: call.nodeId, acks })
    }
    return this.writes.slice(first)
  }

  #add(batches: Buffer, target: Pick<Write, 'topic' | 'partition' | 'nodeId' | 'acks'>): void {
    for (const batch of batchesIn(batches)) {
      if (batch.kind !== 'complete') return
      const records = recordsOf(batches, batch.at)
      if (!records.ok) return
      for (const { key, value, headers, sequence } of records.value) {
        const texts = Object.fromEntries(headers.map((header) => [header.key, header.value?.toString() ?? '']))
        const producerId = batch.magic < 2 ? -1 : batchProducerId(batches, batch.at)
        const isIdempotent = producerId >= 0
        this.writes.push({
          ...target,
          content: contentOf({ keyBytes: () => key, valueBytes: () => value, headers: texts }),
          isIdempotent,
          identity: isIdempotent ? `${producerId} ${target.partition} ${sequence}` : String(this.writes.length),
          isAcknowledged: target.acks === 0,
        })
      }
    }
  }

  responded(call: Call, writes: readonly Write[], response: Encodable<ProduceResponse>): void {
    const { transactionalId } = call.request as ProduceRequest
    const accepted = new Set<string>()
    for (const { name, topicId, partitionResponses } of response.responses ?? [])
      for (const { index, errorCode } of partitionResponses ?? [])
        if ((errorCode ?? ErrorCode.NONE) === ErrorCode.NONE)
          accepted.add(`${name || call.topicNameOf(topicId ?? '')}-${index ?? 0}`)
    const stored = writes.filter(({ topic, partition }) => accepted.has(`${topic}-${partition}`))
    if (transactionalId === null) for (const write of stored) write.isAcknowledged = true
    else
      this.#openTransactions.set(transactionalId, [...(this.#openTransactions.get(transactionalId) ?? []), ...stored])
  }

  endTransaction(transactionalId: string, isCommitted: boolean): void {
    for (const write of this.#openTransactions.get(transactionalId) ?? []) write.isAcknowledged = isCommitted
    this.#openTransactions.delete(transactionalId)
  }
}

/** The key, the value and the headers as one text. Latin-1 keeps binary records distinct and their IDs searchable. */
export function contentOf(record: Pick<SandboxRecord, 'keyBytes' | 'valueBytes' | 'headers'>): string {
  const fields = [record.keyBytes(), record.valueBytes()].flatMap((bytes) =>
    bytes === null ? [] : [Buffer.from(bytes).toString('latin1')],
  )
  return [...fields, ...Object.values(record.headers)].join(' ')
}

/**
 * Compares the acknowledged writes of one topic with its records. They are counted by content, because a program may
 * send equal records on purpose.
 */
export function compareWithStored(writes: readonly Write[], stored: readonly string[]) {
  const storedCounts = new Map<string, number>()
  for (const content of stored) storedCounts.set(content, (storedCounts.get(content) ?? 0) + 1)
  const acknowledged = new Map<string, Set<string>>()
  for (const { content, identity, isAcknowledged } of writes)
    if (isAcknowledged) acknowledged.set(content, (acknowledged.get(content) ?? new Set<string>()).add(identity))
  const result = { acknowledged: 0, lost: [] as string[], duplicated: [] as string[] }
  for (const [content, { size }] of acknowledged) {
    const count = storedCounts.get(content) ?? 0
    result.acknowledged += size
    for (let missing = size - count; missing > 0; missing--) result.lost.push(content)
    // With equal records, a surplus may be another record whose response was lost.
    if (size === 1 && count > 1) result.duplicated.push(content)
  }
  return result
}
