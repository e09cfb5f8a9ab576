import type { ConsumerRecord } from '@kavka/client'
import { controlLineOf, jsonLineOf } from '../json-lines/index.ts'
import type { JsonLineRecord } from '../json-lines/index.ts'
import { SchemaCollector } from './schema-collector.ts'
import type { SourceRegistry } from './schema-collector.ts'

export interface ExportedTopic {
  readonly topic: string
  readonly partitions: number
  /** Null if the cluster's schema registry is not known. */
  readonly registry: SourceRegistry | null
}

/** Yields the text of an export. The last line is written only after every record was read. */
export async function* exportLines(
  { topic, partitions, registry }: ExportedTopic,
  chunks: AsyncIterable<readonly ConsumerRecord[]>,
  shown: (record: ConsumerRecord) => JsonLineRecord = (record) => record,
): AsyncGenerator<string> {
  const collector = registry && new SchemaCollector(registry, topic)
  yield controlLineOf({ kind: 'export', export: { version: 1, topic, partitions, schemas: collector !== null } })
  let records = 0
  for await (const chunk of chunks) {
    let text = ''
    for (const line of (await collector?.collect(chunk)) ?? []) text += controlLineOf(line)
    for (const record of chunk) text += jsonLineOf(shown(record))
    records += chunk.length
    if (text !== '') yield text
  }
  yield controlLineOf({ kind: 'end', end: { records } })
}
