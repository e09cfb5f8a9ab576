/** The well-known types that have a JSON form of their own. */
import { builtInFile } from '../types/built-in-files.ts'
import type { LinkedFile, MessageType } from '../types/linked-types.ts'

export type WellKnown = 'Any' | 'Timestamp' | 'Duration' | 'FieldMask' | 'Value' | 'Unwrapped'

const PACKAGE = 'google.protobuf.'
const FILES = ['any', 'timestamp', 'duration', 'field_mask', 'struct', 'wrappers', 'empty']
const SECONDS = { timestampMin: -62_135_596_800n, timestampMax: 253_402_300_799n, durationMax: 315_576_000_000n }
const forms = new WeakMap<MessageType, WellKnown | null>()

function builtInType(fullName: string): MessageType | undefined {
  if (!fullName.startsWith(PACKAGE)) return undefined
  const types = FILES.map((name) => builtInFile(`google/protobuf/${name}.proto`)?.own.types.get(fullName))
  return types.find((type) => type?.sort === 'message')
}

/** `Unwrapped` types are written as their only field: the wrappers, Struct and ListValue. */
export function wellKnownForm(type: MessageType): WellKnown | null {
  if (!type.fullName.startsWith(PACKAGE)) return null
  if (!forms.has(type)) forms.set(type, formOf(type))
  return forms.get(type) ?? null
}

function formOf(type: MessageType): WellKnown | null {
  const original = builtInType(type.fullName)
  // A schema can define a different message under a well-known name.
  const shape = ({ fields }: MessageType): string =>
    [...fields.values()].map((field) => [field.number, field.kind, field.isRepeated, field.message?.fullName]).join()
  if (original === undefined || type.isMapEntry || shape(original) !== shape(type)) return null
  const name = type.fullName.slice(PACKAGE.length)
  if (name === 'Any' || name === 'Timestamp' || name === 'Duration' || name === 'FieldMask' || name === 'Value')
    return name
  return name === 'Empty' ? null : 'Unwrapped'
}

/** The message that an Any's type URL names, if the schema can see it. */
export function typeOfUrl(file: LinkedFile, url: string): MessageType | undefined {
  const name = url.slice(url.lastIndexOf('/') + 1)
  const type = file.visible.types.get(name)
  return type?.sort === 'message' ? type : builtInType(name)
}

function fraction(nanos: number): string {
  return nanos === 0
    ? ''
    : `.${String(nanos)
        .padStart(9, '0')
        .replace(/(000)+$/, '')}`
}

/** Returns null if the value is out of range. */
export function printTime(form: 'Timestamp' | 'Duration', seconds: bigint, nanos: number): string | null {
  if (Math.abs(nanos) > 999_999_999) return null
  if (form === 'Timestamp') {
    if (nanos < 0 || seconds < SECONDS.timestampMin || seconds > SECONDS.timestampMax) return null
    return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}${fraction(nanos)}Z`
  }
  const magnitude = seconds < 0n ? -seconds : seconds
  if (magnitude > SECONDS.durationMax || Number(seconds) * nanos < 0) return null
  return `${seconds < 0n || nanos < 0 ? '-' : ''}${magnitude}${fraction(Math.abs(nanos))}s`
}

export function parseTime(form: 'Timestamp' | 'Duration', text: string): [seconds: bigint, nanos: number] | null {
  const parsed = form === 'Timestamp' ? parseTimestamp(text) : parseDuration(text)
  return parsed !== null && printTime(form, ...parsed) !== null ? parsed : null
}

function parseTimestamp(text: string): [bigint, number] | null {
  const [, time, digits = '', zone] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? []
  const ms = Date.parse(`${time}${zone}`)
  // Date.parse accepts 30 February.
  if (Number.isNaN(ms) || new Date(`${time}Z`).toISOString().slice(0, 19) !== time) return null
  return [BigInt(ms / 1000), Number(digits.padEnd(9, '0'))]
}

function parseDuration(text: string): [bigint, number] | null {
  const [, sign, seconds, digits = ''] = /^(-?)(\d{1,12})(?:\.(\d{1,9}))?s$/.exec(text) ?? []
  return seconds === undefined ? null : [BigInt(sign + seconds), Number(sign + digits.padEnd(9, '0')) | 0]
}
