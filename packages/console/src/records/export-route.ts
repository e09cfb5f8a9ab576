/** Downloads records as CSV, or as JSON Lines in the format of `kavka topic export`. */
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { downloadRoute } from '@kavka/http'
import type { Route } from '@kavka/http'
import { exportLines, RecordScan, withTransactionMarks } from '@kavka/records'
import type { JsonLineRecord, RecordDecoder, ScanPlan } from '@kavka/records'
import type { ConsoleNode } from '../console-node.ts'
import { exportRecords } from '../contracts/records.ts'
import { registryAccess } from '../schemas/caller-registry.ts'
import { exportedRegistry } from '../schemas/exported-registry.ts'
import { scanDecoder } from '../schemas/record-codecs.ts'
import { CSV_HEADER, csvLine, decodedCsvLine } from './record-formats.ts'
import { planScan } from './scan-plan.ts'

const CONTENT_TYPES = { csv: 'text/csv; charset=utf-8', jsonl: 'application/jsonl' } as const

export const exportRoute = (node: ConsoleNode): Route =>
  downloadRoute({
    ...exportRecords,
    contentTypes: ['text/csv', 'application/jsonl'],
    scansRecords: true,
    download: async ({ params: { topic }, query, signal, memory, openClient, principal, clientHost }) => {
      const kafka = openClient()
      const planned = { ...(await planScan(kafka, topic, { ...query, limit: query.limit ?? Infinity })), memory }
      // The HTTP status is sent before the first record, so a missing Read permission must be detected here.
      for await (const _chunk of new RecordScan(kafka, { ...planned, matches: () => true, limit: 1 }, signal).chunks());
      const access = await registryAccess(node, { principal, clientHost })
      const isDecoded = query.decode === 'true'
      // An export of the original bytes must also select the same records as the search.
      const decoder = access !== null && (query.filter || isDecoded) ? scanDecoder(access) : undefined
      const includesSuccessors = query.until === undefined && query.ranges === undefined && query.cursor === undefined
      const plan = { ...planned, decoder, isWhole: true, includesSuccessors }
      const file = { contentType: CONTENT_TYPES[query.format], fileName: `${topic}.${query.format}` }
      if (query.format === 'csv') {
        const lineOf = isDecoded ? (record: ConsumerRecord) => decodedCsvLine(record, decoder) : csvLine
        return { ...file, chunks: csvLines(new RecordScan(kafka, plan, signal), lineOf) }
      }
      const exported = {
        topic,
        partitions: kafka.cluster.topic(topic)!.partitions.length,
        registry: access && exportedRegistry(access),
      }
      const shown = isDecoded && decoder ? (record: ConsumerRecord) => decoded(record, decoder) : undefined
      return { ...file, chunks: exportLines(exported, oldestFirst(kafka, plan, signal), shown) }
    },
  })

async function* csvLines(scan: RecordScan, lineOf: (record: ConsumerRecord) => string): AsyncGenerator<string> {
  yield CSV_HEADER
  for await (const chunk of scan.chunks()) if (chunk.length > 0) yield chunk.map((record) => lineOf(record)).join('')
}

/** An import writes the lines in their order, so a backward scan only finds where the newest `limit` records start. */
async function* oldestFirst(
  kafka: KafkaClient,
  plan: ScanPlan,
  signal: AbortSignal,
): AsyncGenerator<readonly ConsumerRecord[]> {
  let { ranges } = plan
  if (plan.isBackward && plan.limit < Infinity) {
    const starts = new Map<number, number>()
    for await (const chunk of new RecordScan(kafka, plan, signal).chunks())
      for (const { partition, offset } of chunk) starts.set(partition, offset)
    ranges = ranges.map((range) => ({ ...range, start: starts.get(range.partition) ?? range.end }))
  }
  for await (const chunk of new RecordScan(kafka, { ...plan, ranges, isBackward: false }, signal).chunks())
    yield plan.isolation === 'read_committed' ? chunk : await withTransactionMarks(kafka, chunk)
}

/** The line keeps the stored bytes too, because encoding the JSON again does not always restore them. */
function decoded(record: ConsumerRecord, decoder: RecordDecoder): JsonLineRecord {
  let line: JsonLineRecord = record
  for (const [part, raw] of [
    ['key', 'rawKey'],
    ['value', 'rawValue'],
  ] as const) {
    const decoding = decoder.decodePart(record, part)
    if (decoding === null || decoding instanceof Promise || decoding.json === null) continue
    line = { ...line, [part]: Buffer.from(decoding.json), [`${part}SchemaId`]: decoding.schemaId, [raw]: record[part] }
  }
  return line
}
