/** Decodes and filters the records of `kavka consume`. */
import type { ConsumerRecord } from '@kavka/client'
import { parseFilter, predicateOf } from '@kavka/records'
import type { RecordDecoder, RecordPredicate } from '@kavka/records'
import { readFramed } from '@kavka/schemas/wire'
import type { DecodeOptions } from '../../registry/record-codecs.ts'
import { UsageError } from '../../usage-error.ts'

export interface SelectionOptions extends DecodeOptions {
  /** False for `--no-decode`. */
  readonly decode?: boolean
  readonly filter?: string
}

export type Selection = (records: readonly ConsumerRecord[]) => Promise<readonly ConsumerRecord[]>

/** As in the console, a filter sees decoded records, even if they are printed as they are stored. */
export async function selectionOf(options: SelectionOptions): Promise<Selection> {
  const matches = options.filter === undefined ? null : predicateIn(options.filter)
  if (options.decode === true) {
    const decoder = await openDecoder(options)
    return async (records) => {
      const decoded = await decoder.decodeAll(records)
      return matches === null ? decoded : decoded.filter((record) => matches(record))
    }
  }
  let decoder: RecordDecoder | null = null
  return async (records) => {
    if (matches === null) return records
    // A cluster without schemas needs no registry.
    if (decoder === null && options.decode !== false && records.some(hasValueSchema))
      decoder = await openDecoder({ ...options, logicalTypes: true })
    const views = (await decoder?.decodeAll(records)) ?? records
    return records.filter((_, index) => matches(views[index]!))
  }
}

function predicateIn(text: string): RecordPredicate {
  const filter = parseFilter(text)
  if (!filter.ok) throw new UsageError(`kavka: invalid --filter: ${filter.error}`)
  return predicateOf(filter.value)
}

function hasValueSchema({ value, headers }: ConsumerRecord): boolean {
  return value !== null && (value[0] === 0 || headers.length > 0) && readFramed(value, 'value', headers).ok
}

async function openDecoder(options: DecodeOptions): Promise<RecordDecoder> {
  return (await import('../../registry/record-codecs.ts')).recordDecoder(options)
}
