/** The result of `kavka produce`, as text, JSON or an error. */
import { ClientError } from '@kavka/client'
import { errorMessageOf } from '../../session/failures.ts'
import { UsageError } from '../../usage-error.ts'
import { InvalidInput } from '../record-input.ts'
import type { Outcome, Written } from './line-writer.ts'

/** With several records, reports which one failed and how many were written, so that the user can avoid duplicates. */
export function produceError(
  topic: string,
  { written, records }: Outcome,
  { record, error }: NonNullable<Outcome['failure']>,
): Error {
  if (!(error instanceof InvalidInput) && (records === 1 || !(error instanceof ClientError))) return error
  const reason = errorMessageOf(error).replace(/\.$/, '')
  return new UsageError(
    `kavka: ${topic}: record ${record}: ${reason}; ${countOf(written)} of the first ${records} records were written`,
  )
}

function countOf(written: Written): number {
  return [...written.values()].reduce((sum, { records }) => sum + records, 0)
}

export function jsonOf(topic: string, written: Written): unknown {
  return {
    topic,
    partitions: Array.from(written, ([partition, offsets]) => ({ partition, ...offsets })).toSorted(
      (a, b) => a.partition - b.partition,
    ),
  }
}

export function textOf(topic: string, written: Written): string {
  const partitions = [...written].toSorted(([a], [b]) => a - b)
  const records = countOf(written)
  const places = partitions.map(
    ([partition, { first, last }]) =>
      `partition ${partition}, offset ${first === last ? first : `${first} to ${last}`}`,
  )
  return records === 0
    ? 'No records to write.\n'
    : `Wrote ${records} ${records === 1 ? 'record' : 'records'} to ${topic}: ${places.join('; ')}.\n`
}
