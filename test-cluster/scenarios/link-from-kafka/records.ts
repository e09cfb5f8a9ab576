/** Writes and reads whole topics with librdkafka. */
import { ReportingProgram } from '../../compat/reporting-program.ts'

/** The numbers from `from` up to `to`, in groups of 20. An aborted transaction precedes every third committed one. */
export interface Write {
  readonly topic: string
  readonly mode: 'transactional' | 'idempotent' | 'old-format'
  readonly from: number
  readonly to: number
  readonly codec?: string
  readonly keys?: number
  readonly valueBytes?: number
  readonly hasTombstones?: boolean
  /** The pause after each group. */
  readonly pauseMs?: number
}

export interface KeyValue {
  readonly key: string
  readonly value: string | null
}

export interface DumpedRecord extends KeyValue {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestamp: readonly [type: number, ms: number] | null
  readonly headers: readonly (readonly [string, string])[] | null
}

const WRITE_TIMEOUT_MS = 180_000

export async function write(bootstrap: string, ...writes: readonly Write[]): Promise<void> {
  const program = new ReportingProgram(new URL('write.py', import.meta.url), [
    bootstrap,
    ...writes.map((one) => JSON.stringify(one)),
  ])
  const kill = () => program.signal('SIGKILL')
  const timer = setTimeout(kill, WRITE_TIMEOUT_MS)
  // The writer would retry forever after a concurrent step has failed.
  process.once('exit', kill)
  await program.finished().finally(() => {
    clearTimeout(timer)
    process.off('exit', kill)
  })
}

export async function dump(
  bootstrap: string,
  topics: readonly string[],
  isolation = 'read_committed',
): Promise<DumpedRecord[]> {
  const program = new ReportingProgram<DumpedRecord>(new URL('dump.py', import.meta.url), [
    bootstrap,
    isolation,
    ...topics,
  ])
  await program.finished()
  return program.reports.sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
}

/** Keeps the order within each key, which is all that two runs have in common. */
export function valuesByKey(records: readonly KeyValue[]): Record<string, string> {
  return Object.fromEntries(
    Array.from(
      Map.groupBy(records, ({ key }) => key),
      ([key, ofKey]) => [key, ofKey.map(({ value }) => value).join(' ')],
    ),
  )
}
