/** Compares all records of a returned partition in their order. */
import { counted } from '@kavka/operations'
import type { LogRecord } from '@kavka/protocol'
import { isSameRecord } from '../same-record.ts'
import { committedRecords, isExpired } from './returned-log.ts'
import type { ReturnedLog, ReturnedLogs, ReturnResult } from './returned-log.ts'

interface Rules {
  /** Both logs are known to start with the same record. */
  readonly isAligned: boolean
  readonly keepsTimestamps: boolean
}

export async function compareRecords(logs: ReturnedLogs, rules: Rules): Promise<ReturnResult> {
  const { local, source } = logs
  const direct = await compareFrom(committedRecords(local), committedRecords(source), rules)
  if (direct.verdict === 'equal' || rules.isAligned || local.startOffset + source.startOffset === 0) return direct
  // Each cluster deletes old records at its own time, so only the ends of the logs can be aligned.
  const [ourCount, theirCount] = await Promise.all([countOf(local), countOf(source)])
  const surplus = Math.abs(ourCount - theirCount)
  const [ours, theirs] = [committedRecords(local), committedRecords(source)]
  const counts = `This cluster has ${counted(ourCount, 'committed record')}, and the source has ${theirCount}`
  const different = { verdict: 'different', records: 0, message: counts } as const
  if (surplus === 0) return direct
  if (surplus > (ourCount > theirCount ? source : local).startOffset) return different
  let lastExtra: LogRecord | undefined
  for (let skipped = 0; skipped < surplus; skipped++) {
    const { value: record } = await (ourCount > theirCount ? ours : theirs).next()
    if (record === undefined || (ourCount > theirCount && !isExpired(record, local))) return different
    if (theirCount > ourCount) lastExtra = record
  }
  const aligned = await compareFrom(ours, theirs, rules)
  if (aligned.verdict === 'different') return different
  // A connector that has started too early leaves extra records whose last one it has copied again.
  if (lastExtra !== undefined && (await hasRecord(local, lastExtra, rules)))
    return {
      ...different,
      message: `${counts}. The source's records before its offset ${lastExtra.offset + 1} seem to include duplicates. It has all records of this cluster from that offset on. If you need none of the earlier ones, delete them there`,
    }
  const message =
    ourCount > theirCount
      ? `Only this cluster still has ${counted(surplus, 'expired record')}`
      : `The source begins with ${counted(surplus, 'more record')}, which this cluster may have deleted`
  return { ...aligned, message }
}

async function compareFrom(
  local: AsyncIterator<LogRecord, undefined>,
  source: AsyncIterator<LogRecord, undefined>,
  { keepsTimestamps }: Rules,
): Promise<ReturnResult> {
  for (let records = 0; ; records++) {
    const [ours, theirs] = [(await local.next()).value, (await source.next()).value]
    if (ours === undefined && theirs === undefined) return { verdict: 'equal', records, message: null }
    const message = differenceOf(ours, theirs, keepsTimestamps)
    if (message !== null) return { verdict: 'different', records, message }
  }
}

function differenceOf(
  ours: LogRecord | undefined,
  theirs: LogRecord | undefined,
  keepsTimestamps: boolean,
): string | null {
  if (ours === undefined) return `Only the source has the records from its offset ${theirs!.offset} on`
  if (theirs === undefined)
    return `The source lacks the records from offset ${ours.offset} on. Check that the connector is copying them`
  // A producer gives a record without a timestamp the current time.
  const expected = keepsTimestamps && ours.timestamp >= 0 ? ours : { ...ours, timestamp: theirs.timestamp }
  return isSameRecord(expected, theirs)
    ? null
    : `The record at offset ${ours.offset} differs from the one at offset ${theirs.offset} in the source`
}

async function hasRecord(log: ReturnedLog, theirs: LogRecord, { keepsTimestamps }: Rules): Promise<boolean> {
  for await (const ours of committedRecords(log)) if (differenceOf(ours, theirs, keepsTimestamps) === null) return true
  return false
}

async function countOf(log: ReturnedLog): Promise<number> {
  const records = committedRecords(log)
  let count = 0
  while ((await records.next()).done !== true) count++
  return count
}
