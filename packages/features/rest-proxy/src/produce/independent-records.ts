/** A broker rejects a whole batch for one invalid record. This module resends the valid records, in their order. */
import { recordBytes } from '@kavka/client'
import type { ProducerRecord, RecordMetadata } from '@kavka/client'
import type { HttpError } from '@kavka/http'
import type { Result } from '@kavka/kernel'
import { BATCH_HEADER_BYTES } from '@kavka/protocol'

export type Outcomes = readonly Result<RecordMetadata, HttpError>[]
type Send = (records: readonly ProducerRecord[]) => Promise<Outcomes>

/** The producer's `batch.size`. */
export const BATCH_BYTES = 256 * 1024

export async function sendIndependently(records: readonly ProducerRecord[], send: Send): Promise<Outcomes> {
  const outcomes: Outcomes[] = []
  for (const group of groupsOf(records)) outcomes.push(await bisect(group, send))
  return outcomes.length === 1 ? outcomes[0]! : outcomes.flat()
}

/** Each group fits into one batch. Otherwise, a later batch could be written before a resent record. */
function groupsOf(records: readonly ProducerRecord[]): readonly (readonly ProducerRecord[])[] {
  const groups: ProducerRecord[][] = []
  let freeBytes = 0
  for (const record of records) {
    const bytes = recordBytes(record)
    if (bytes > freeBytes) {
      groups.push([])
      freeBytes = BATCH_BYTES - BATCH_HEADER_BYTES
    }
    groups.at(-1)!.push(record)
    freeBytes -= bytes
  }
  return groups
}

async function bisect(records: readonly ProducerRecord[], send: Send): Promise<Outcomes> {
  const outcomes = [...(await send(records))]
  if (records.length === 1 || outcomes.every(({ ok }) => ok)) return outcomes
  const rejected = outcomes.flatMap((one, index) => (!one.ok && isInvalidRecord(one.error) ? [index] : []))
  const middle = Math.ceil(rejected.length / 2)
  for (const indexes of [rejected.slice(0, middle), rejected.slice(middle)]) {
    if (indexes.length === 0) continue
    const half = indexes.map((index) => records[index]!)
    for (const [at, outcome] of (await bisect(half, send)).entries()) outcomes[indexes[at]!] = outcome
  }
  return outcomes
}

function isInvalidRecord({ code }: HttpError): boolean {
  return code === 'INVALID_RECORD' || code === 'INVALID_TIMESTAMP'
}
