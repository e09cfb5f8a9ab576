/** Compares the latest record of each key in a returned partition, because each cluster compacts on its own. */
import { hash } from 'node:crypto'
import type { LogRecord } from '@kavka/protocol'
import { committedRecords, isExpired } from './returned-log.ts'
import type { ReturnedLog, ReturnedLogs, ReturnResult } from './returned-log.ts'

interface Latest {
  readonly offset: number
  /** Null for a tombstone. */
  readonly digest: string | null
  readonly isExpired: boolean
}

/** The keys whose hash leaves `remainder` when it is divided by `divisor`. */
interface Shard {
  readonly divisor: number
  readonly remainder: number
}

/** Limits the memory for both sides to an estimated 100 MB. With more keys, the logs are read several times. */
const KEYS_MAX = 250_000

export async function compareKeys({ local, source }: ReturnedLogs, keysMax = KEYS_MAX): Promise<ReturnResult> {
  const shards: Shard[] = [{ divisor: 1, remainder: 0 }]
  let records = 0
  for (const shard of shards) {
    const ours = await latestOf(local, shard, keysMax)
    const theirs = ours === null ? null : await latestOf(source, shard, keysMax)
    if (ours === null || theirs === null) {
      const { divisor, remainder } = shard
      shards.push({ divisor: 2 * divisor, remainder }, { divisor: 2 * divisor, remainder: remainder + divisor })
      continue
    }
    const message = differenceOf(ours, theirs, source.startOffset > 0)
    if (message !== null) return { verdict: 'different', records, message }
    records += ours.size
  }
  return { verdict: 'equal', records, message: null }
}

function differenceOf(ours: Map<string, Latest>, theirs: Map<string, Latest>, isSourceTrimmed: boolean): string | null {
  for (const [key, latest] of ours) {
    const other = theirs.get(key)
    if (other === undefined && (latest.digest === null || (latest.isExpired && isSourceTrimmed))) continue
    if (other?.digest !== latest.digest)
      return `The record at offset ${latest.offset} is the latest of its key here, but not in the source. Check that the connector has copied it`
  }
  for (const [key, latest] of theirs)
    if (!ours.has(key) && latest.digest !== null && !latest.isExpired)
      return `Only the source has a value for the key at its offset ${latest.offset}. This cluster may have deleted that key`
  return null
}

/** Returns null if the shard has too many keys. */
async function latestOf(
  log: ReturnedLog,
  { divisor, remainder }: Shard,
  keysMax: number,
): Promise<Map<string, Latest> | null> {
  const latest = new Map<string, Latest>()
  for await (const record of committedRecords(log)) {
    // Compaction removes records without a key.
    if (record.key === null) continue
    const key = hash('sha256', record.key, 'buffer')
    if (key.readUInt32BE() % divisor !== remainder) continue
    latest.set(key.toString('latin1'), {
      offset: record.offset,
      digest: digestOf(record),
      isExpired: isExpired(record, log),
    })
    if (latest.size > keysMax) return null
  }
  return latest
}

function digestOf({ value, headers }: LogRecord): string | null {
  if (value === null) return null
  const prefix = JSON.stringify(headers.map((header) => [header.key, header.value?.toString('base64')]))
  return hash('sha256', Buffer.concat([Buffer.from(prefix), value]), 'base64')
}
