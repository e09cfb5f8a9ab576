/** The record formatters of `kafka-console-consumer`, with the properties of Kafka's DefaultMessageFormatter. */
import type { ConsumerRecord } from '@kavka/client'
import { coordinatorFormatOf } from './coordinator-format.ts'
import { deserializerOf } from './deserializers.ts'

export type Format = (record: ConsumerRecord & { readonly deliveryCount?: number }) => Buffer

const formatters: Readonly<Record<string, (properties: Readonly<Record<string, string>>) => Format>> = {
  DefaultMessageFormatter: defaultFormat,
  LoggingMessageFormatter: defaultFormat,
  NoOpMessageFormatter: () => () => Buffer.alloc(0),
}

/** Finds a formatter by Kafka class name. Returns undefined if it is unknown. */
export function formatOf(className: string, properties: Readonly<Record<string, string>>): Format | undefined {
  const name = className.replace(/^.*[.$]/, '')
  return Object.hasOwn(formatters, name) ? formatters[name]!(properties) : coordinatorFormatOf(name)
}

function defaultFormat(properties: Readonly<Record<string, string>>): Format {
  const isOn = (name: string, byDefault = false): boolean =>
    properties[name]?.trim().toLowerCase() === 'true' || (properties[name] === undefined && byDefault)
  const bytesOf = (name: string, byDefault: string): Buffer => Buffer.from(properties[name] ?? byDefault)
  const [between, end] = [bytesOf('key.separator', '\t'), bytesOf('line.separator', '\n')]
  const [betweenHeaders, nullLiteral] = [bytesOf('headers.separator', ','), bytesOf('null.literal', 'null')]
  const textOf = (kind: 'key' | 'value' | 'headers') => {
    const deserialize = deserializerOf(properties[`${kind}.deserializer`] ?? '')
    return (bytes: Buffer | null) =>
      deserialize === undefined ? (bytes ?? nullLiteral) : Buffer.from(deserialize(bytes ?? nullLiteral))
  }
  const [keyOf, valueOf, headerOf] = [textOf('key'), textOf('value'), textOf('headers')]
  const headersOf = ({ headers }: ConsumerRecord): Buffer => {
    if (headers.length === 0) return Buffer.from('NO_HEADERS')
    return Buffer.concat(
      headers.flatMap(({ key, value }, index) => [
        ...(index > 0 ? [betweenHeaders] : []),
        Buffer.from(`${key}:`),
        headerOf(value),
      ]),
    )
  }
  const parts: readonly (readonly [boolean, Format])[] = [
    [isOn('print.timestamp'), (record) => Buffer.from(timestampText(record))],
    [isOn('print.partition'), ({ partition }) => Buffer.from(`Partition:${partition}`)],
    [isOn('print.offset'), ({ offset }) => Buffer.from(`Offset:${offset}`)],
    [isOn('print.delivery'), ({ deliveryCount = 'NOT_PRESENT' }) => Buffer.from(`Delivery:${deliveryCount}`)],
    // Kafka's console consumers do not pass the epoch to the formatter.
    [isOn('print.epoch'), () => Buffer.from('Epoch:NOT_PRESENT')],
    [isOn('print.headers'), headersOf],
    [isOn('print.key'), ({ key }) => keyOf(key)],
    [isOn('print.value', true), ({ value }) => valueOf(value)],
  ]
  const printed = parts.filter(([isPrinted]) => isPrinted).map(([, format]) => format)
  return (record) =>
    Buffer.concat(printed.flatMap((format, index) => [format(record), index === printed.length - 1 ? end : between]))
}

function timestampText({ timestamp, timestampType }: ConsumerRecord): string {
  return timestamp < 0 ? 'NO_TIMESTAMP' : `${timestampType}:${timestamp}`
}
