/** Finds changes that Avro's resolution accepts although the reader then sees other values than the writer meant. */
import { JsonNumber } from '../json/json-value.ts'
import type { Finding } from '../schema.ts'
import { describeType, type AvroType, type Field, type RecordType } from './avro-type.ts'

const NEW_FIELD = 'Keep the old type, and add a new field for the new representation.'

function logicalTypeOf(type: AvroType): string | undefined {
  const name = type.kind === 'union' ? undefined : type.properties.get('logicalType')
  return typeof name === 'string' ? name : undefined
}

/** Readers ignore a logical type that the specification does not define, such as `varchar`. */
const DEFINED =
  /^(?:(?:big-)?decimal|uuid|date|duration|time-(?:milli|micro)s|(?:local-)?timestamp-(?:milli|micro|nano)s)$/

function numberOf(type: AvroType, key: string): number {
  const value = type.kind === 'union' ? undefined : type.properties.get(key)
  return value instanceof JsonNumber ? value.value : Number(value) || 0
}

function decimalChange(reader: AvroType, writer: AvroType, path: string): Finding | null {
  const [readerScale, writerScale] = [numberOf(reader, 'scale'), numberOf(writer, 'scale')]
  if (readerScale !== writerScale) {
    const effect = `${readerScale > writerScale ? 'divided' : 'multiplied'} by 10^${Math.abs(readerScale - writerScale)}`
    const message = `The decimal scale is ${writerScale} in the writer and ${readerScale} in the reader, so every value is read ${effect}.`
    return { rule: 'DECIMAL_SCALE_CHANGED', path, message, remedy: NEW_FIELD }
  }
  const [readerDigits, writerDigits] = [numberOf(reader, 'precision'), numberOf(writer, 'precision')]
  if (readerDigits >= writerDigits) return null
  const message = `The decimal precision is ${writerDigits} in the writer but only ${readerDigits} in the reader, so large values do not fit.`
  return { rule: 'DECIMAL_PRECISION_NARROWED', path, message, remedy: `Keep a precision of ${writerDigits}.` }
}

/** The other rules concern only values that the reader's type cannot represent. */
const MEANING_RULES: ReadonlySet<string> = new Set(['DECIMAL_SCALE_CHANGED', 'LOGICAL_TYPE_CHANGED'])

/** Whether the reader gets another value than the writer meant, for ordinary values too. */
export function changesMeaning({ rule }: Finding): boolean {
  return MEANING_RULES.has(rule)
}

/** Compares two types that are compatible and are not unions. */
export function silentChange(reader: AvroType, writer: AvroType, path: string): Finding | null {
  const [read, written] = [logicalTypeOf(reader), logicalTypeOf(writer)]
  if (read === 'decimal' && written === 'decimal') return decimalChange(reader, writer, path)
  // Adding or removing any other logical type only names what the value already meant.
  const isReplaced = DEFINED.test(read ?? '') && DEFINED.test(written ?? '')
  if (read !== written && (isReplaced || read?.endsWith('decimal') || written?.endsWith('decimal'))) {
    const message = `The writer has ${written ?? writer.kind} and the reader has ${read ?? reader.kind}. Avro does not convert the value, so its meaning changes.`
    return { rule: 'LOGICAL_TYPE_CHANGED', path, message, remedy: NEW_FIELD }
  }
  const isInteger = writer.kind === 'int' || writer.kind === 'long'
  if ((isInteger && reader.kind === 'float') || (writer.kind === 'long' && reader.kind === 'double')) {
    const message = `The writer's ${writer.kind} is read as ${reader.kind}, which rounds values above 2^${reader.kind === 'float' ? 24 : 53}.`
    return { rule: 'PRECISION_LOST', path, message, remedy: NEW_FIELD }
  }
  if (writer.kind === 'bytes' && reader.kind === 'string') {
    const message = "The writer's bytes are read as a string, which corrupts values that are not valid UTF-8."
    return { rule: 'BYTES_READ_AS_STRING', path, message, remedy: NEW_FIELD }
  }
  return null
}

/** A reader field that takes its default, in the position of a dropped writer field of the same type. */
export function probableRename(reader: RecordType, writer: RecordType, index: number, path: string): Finding | null {
  const added = reader.fields[index] as Field
  const dropped = writer.fields[index]
  if (dropped === undefined || reader.fieldsByName.has(dropped.name)) return null
  if (describeType(dropped.type) !== describeType(added.type)) return null
  return {
    rule: 'FIELD_RENAMED_WITHOUT_ALIAS',
    path,
    message: `The reader ignores the writer's field ${dropped.name}, and ${added.name} always has its default.`,
    remedy: `If the field was renamed, add "aliases": ["${dropped.name}"] to ${added.name}.`,
  }
}
