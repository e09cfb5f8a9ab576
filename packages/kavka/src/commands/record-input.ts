/** Converts the JSON lines and the tombstone keys of `kavka produce` to records. */
import type { ProducerRecord } from '@kavka/client'
import { InvalidInput, readJsonLine } from '@kavka/records'
import type { RecordLine } from '@kavka/records'
import { pairsOf } from '../session/client-options.ts'

export interface InputOptions {
  readonly key?: string
  readonly keySeparator?: string
  readonly partition?: number
  readonly header?: readonly string[]
  readonly tombstone?: true
  readonly emptyAsNull?: true
  readonly inputFormat?: 'json'
  readonly repartition?: true
}

export { InvalidInput }

/**
 * Returns the function that converts a line to a record, or to null for a blank line between JSON records.
 * `partitionCount` returns null while the topic is unknown.
 */
export function recordParser(
  topic: string,
  options: InputOptions,
  partitionCount: () => number | null,
): (line: Buffer) => ProducerRecord | InvalidInput | null {
  const headers = headersOf(options)
  const fieldsOf = (bytes: Buffer): Partial<RecordLine> | null => {
    if (options.inputFormat !== 'json') return { key: bytes }
    const line = readJsonLine(bytes)
    return line?.kind === 'record' ? line : null
  }
  const partitionOf = (source: number | undefined): number | undefined => {
    if (options.partition !== undefined || options.repartition === true || source === undefined)
      return options.partition
    if (source >= (partitionCount() ?? Infinity))
      throw new InvalidInput(`the topic has no partition ${source}: add partitions, or use --repartition`)
    return source
  }
  return (line) => {
    try {
      const fields = fieldsOf(line)
      if (fields === null) return null
      const partition = partitionOf(fields.partition)
      return {
        topic,
        key: fields.key ?? null,
        value: options.emptyAsNull === true && fields.value?.length === 0 ? null : (fields.value ?? null),
        headers: fields.headers === undefined ? headers : [...fields.headers, ...headers],
        ...(partition === undefined ? {} : { partition }),
        ...(fields.timestamp === undefined ? {} : { timestamp: fields.timestamp }),
      }
    } catch (error) {
      if (error instanceof InvalidInput) return error
      throw error
    }
  }
}

export function headersOf({ header = [] }: InputOptions): readonly { key: string; value: Buffer }[] {
  // Parse headers individually, because keys may repeat.
  return header
    .flatMap((one) => Object.entries(pairsOf([one], '--header')))
    .map(([key, value]) => ({ key, value: Buffer.from(value) }))
}
