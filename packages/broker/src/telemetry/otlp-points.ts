/**
 * Decodes the gauges and sums in an OpenTelemetry `MetricsData` message, which is what Kafka clients push (KIP-714).
 * Other metric types and resource attributes are skipped.
 */

export interface MetricPoint {
  readonly name: string
  /** `delta` is an increment of a monotonic sum, and `cumulative` is its total. */
  readonly kind: 'gauge' | 'cumulative' | 'delta'
  readonly attributes: ReadonlyMap<string, string>
  readonly value: number
}

export class MalformedMetricsError extends Error {}

const VARINT = 0
const FIXED_64 = 1
const LENGTH_DELIMITED = 2
const FIXED_32 = 5
const DELTA_TEMPORALITY = 1

/** A varint is a number. Any other value is a view of its bytes. */
type Field = readonly [number: number, value: number | Buffer]

/** Throws MalformedMetricsError. */
export function* pointsIn(metricsData: Buffer): Iterable<MetricPoint> {
  for (const resourceMetrics of messagesIn(metricsData, 1))
    for (const scopeMetrics of messagesIn(resourceMetrics, 2))
      for (const metric of messagesIn(scopeMetrics, 2)) yield* pointsOfMetric(metric)
}

function* pointsOfMetric(metric: Buffer): Iterable<MetricPoint> {
  const fields = new Map(fieldsOf(metric))
  const name = textOf(fields.get(1))
  const sum = fields.get(7)
  const data = sum ?? fields.get(5)
  if (!Buffer.isBuffer(data)) return
  const ofSum = new Map(sum === undefined ? [] : fieldsOf(data))
  const kind = ofSum.get(3) !== 1 ? 'gauge' : ofSum.get(2) === DELTA_TEMPORALITY ? 'delta' : 'cumulative'
  for (const point of messagesIn(data, 1)) {
    const attributes = new Map<string, string>()
    let value: number | null = null
    for (const [number, content] of fieldsOf(point)) {
      if (!Buffer.isBuffer(content)) continue
      if (number === 7) attributes.set(...attributeOf(content))
      else if (number === 4 && content.length === 8) value = content.readDoubleLE()
      else if (number === 6 && content.length === 8) value = Number(content.readBigInt64LE())
    }
    if (value !== null) yield { name, kind, attributes, value }
  }
}

/** Clients send string and integer values. */
function attributeOf(keyValue: Buffer): [key: string, value: string] {
  const fields = new Map(fieldsOf(keyValue))
  const anyValue = fields.get(2)
  const choices = new Map(Buffer.isBuffer(anyValue) ? fieldsOf(anyValue) : [])
  return [textOf(fields.get(1)), textOf(choices.get(1) ?? choices.get(3))]
}

function textOf(value: number | Buffer | undefined): string {
  return value?.toString() ?? ''
}

function* messagesIn(message: Buffer, wanted: number): Iterable<Buffer> {
  for (const [number, value] of fieldsOf(message)) if (number === wanted && Buffer.isBuffer(value)) yield value
}

function* fieldsOf(message: Buffer): Iterable<Field> {
  const input = { at: 0 }
  const varint = (): number => {
    const start = input.at
    let value = 0
    for (let shift = 0; shift < 70 && input.at < message.length; shift += 7) {
      const byte = message[input.at++]!
      value += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return shift === 63 ? signedOf(message.subarray(start, input.at)) : value
    }
    throw new MalformedMetricsError('a varint is truncated or too long')
  }
  const bytes = (length: number): Buffer => {
    if (length < 0 || length > message.length - input.at) throw new MalformedMetricsError('a field is truncated')
    input.at += length
    return message.subarray(input.at - length, input.at)
  }
  while (input.at < message.length) {
    const key = varint()
    const [number, wireType] = [Math.floor(key / 8), key % 8]
    if (wireType === VARINT) yield [number, varint()]
    else if (wireType === LENGTH_DELIMITED) yield [number, bytes(varint())]
    else if (wireType === FIXED_64 || wireType === FIXED_32) yield [number, bytes(wireType === FIXED_64 ? 8 : 4)]
    else throw new MalformedMetricsError(`wire type ${wireType} is not supported`)
  }
}

/** A varint of ten bytes is a negative int64. */
function signedOf(varint: Buffer): number {
  return Number(
    BigInt.asIntN(
      64,
      varint.reduceRight((value, byte) => (value << 7n) | BigInt(byte & 0x7f), 0n),
    ),
  )
}
