/** Reads a topic for a copy. Its progress is the copied offset range of each partition. */
import { hash } from 'node:crypto'
import type { ConsumerRecord } from '@kavka/client'
import type { Line, RecordLine } from '../json-lines/index.ts'
import type { ExportedTopic } from './export-lines.ts'
import { SchemaCollector } from './schema-collector.ts'
import { ProgressConflict } from './source.ts'
import type { SourcePass, TransferSource } from './source.ts'

interface Range {
  readonly topic: string
  readonly partition: number
  readonly start: number
  readonly end: number
}

export interface SelectedTopic extends ExportedTopic {
  /** Differs for a re-created topic, and for each filter. */
  readonly identity: string
  /** The start position as it was given. A relative one, such as `@-2h`, has other offsets in each run. */
  readonly from: string
  readonly ranges: readonly Range[]
  scan(ranges: readonly Range[]): {
    chunks(): AsyncIterable<readonly ConsumerRecord[]>
    readonly progress: { readonly fraction: number }
  }
}

interface Progress {
  isFinished: boolean
  readonly from: string
  readonly copied: Record<number, [start: number, end: number]>
}

export function topicSource(selected: SelectedTopic): TransferSource {
  const suffix = hash('sha256', selected.identity, 'hex').slice(0, 12)
  return {
    progressId: (target) => `kavka-copy-${target}-${suffix}`,
    open: (stored, { startsOver, needsSchemas }) =>
      passOf(selected, stored === null || startsOver ? null : (JSON.parse(stored) as Progress), needsSchemas),
  }
}

function passOf(selected: SelectedTopic, earlier: Progress | null, needsSchemas: boolean): SourcePass {
  const { topic, partitions, registry, from } = selected
  const isRepeated = earlier?.isFinished === false && earlier.from === from
  const progress: Progress = { isFinished: false, from, copied: { ...earlier?.copied } }
  const remaining = (range: Range): Range => {
    const [start, end] = progress.copied[range.partition] ?? [range.start, range.start]
    if (isRepeated && range.partition in progress.copied) return { ...range, start: end }
    if (range.start < start)
      throw new ProgressConflict(
        `An earlier copy of ${topic}-${range.partition} started at offset ${start}, so a copy from offset ${range.start} may duplicate records.`,
      )
    progress.copied[range.partition] = range.start > end ? [range.start, range.start] : [start, end]
    return { ...range, start: Math.max(range.start, end) }
  }
  let scan: ReturnType<SelectedTopic['scan']> | undefined
  const collector = needsSchemas && registry !== null ? new SchemaCollector(registry, topic) : null
  async function* chunks(): AsyncGenerator<readonly Line[]> {
    const ranges = selected.ranges.map(remaining)
    scan = selected.scan(ranges.filter(({ start, end }) => start < end))
    const header = { version: 1, topic, partitions, schemas: registry !== null } as const
    yield [{ kind: 'export', export: header }]
    for await (const chunk of scan.chunks()) {
      const lines: Line[] = (await collector?.collect(chunk)) ?? []
      for (const record of chunk) {
        lines.push(lineOf(record))
        progress.copied[record.partition]![1] = record.offset + 1
      }
      yield lines
    }
    for (const { partition, start, end } of ranges) progress.copied[partition]![1] = Math.max(start, end)
    progress.isFinished = true
  }
  return {
    chunks: chunks(),
    progress: () => JSON.stringify(progress),
    fraction: () => scan?.progress.fraction ?? 0,
    earlierRun: () => (earlier === null ? 'none' : earlier.isFinished ? 'finished' : 'interrupted'),
  }
}

function lineOf({ topic, partition, offset, timestamp, key, value, headers }: ConsumerRecord): RecordLine {
  return {
    kind: 'record',
    topic,
    partition,
    offset,
    timestamp: timestamp < 0 ? undefined : timestamp,
    key,
    value,
    headers,
    keySchemaId: undefined,
    valueSchemaId: undefined,
    rawKey: undefined,
    rawValue: undefined,
  }
}
