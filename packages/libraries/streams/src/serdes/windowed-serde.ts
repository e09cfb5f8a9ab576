import { binaryOf, int64 } from '../state/binary-string.ts'
import { TopologyError } from '../types/errors.ts'
import type { Window, Windowed } from '../types/record.ts'
import type { Serde } from '../types/serde.ts'
import { encoderOf, withEncoder, withPartitionKey } from './binary-forms.ts'

const TIME_BYTES = 8

/** Serdes for the keys of windowed aggregates, in Java's formats. Records are partitioned by the inner key. */
export const WindowedSerdes = {
  /** The key, then the window's start. The bytes lack the end, so a reader must know the window `size`. */
  time<K>(key: Serde<K>, size: number): Serde<Windowed<K>> {
    if (!Number.isSafeInteger(size) || size < 1) {
      throw new TopologyError(`WindowedSerdes.time(): size must be an integer of at least 1, not ${size}`)
    }
    return windowedSerde(key, ['start'], (start) => ({ start, end: start + size }))
  },

  /** The key, then the session's end and start. */
  session<K>(key: Serde<K>): Serde<Windowed<K>> {
    return windowedSerde(key, ['end', 'start'], (end, start) => ({ start, end }))
  },
}

function windowedSerde<K>(
  inner: Serde<K>,
  fields: readonly (keyof Window)[],
  windowOf: (first: number, last: number) => Window,
): Serde<Windowed<K>> {
  const suffixBytes = fields.length * TIME_BYTES
  const keyOf = (bytes: Buffer): Buffer => {
    if (bytes.length >= suffixBytes) return bytes.subarray(0, -suffixBytes)
    throw new RangeError(`A windowed key has at least ${suffixBytes} bytes, but this one has ${bytes.length}`)
  }
  const suffixOf = (window: Window): string => {
    let suffix = ''
    for (const field of fields) suffix += timeOf(window[field])
    return suffix
  }
  const serialize: Serde<Windowed<K>>['serialize'] = ({ key, window }, topic) => {
    const keyBytes = inner.serialize(key, topic)
    const bytes = Buffer.allocUnsafe(keyBytes.length + suffixBytes)
    bytes.set(keyBytes)
    bytes.write(suffixOf(window), keyBytes.length, 'latin1')
    return bytes
  }
  const encodeKey = encoderOf(inner)
  return {
    serialize: encodeKey ? withEncoder(({ key, window }) => encodeKey(key) + suffixOf(window), serialize) : serialize,
    deserialize(bytes, topic) {
      const key = inner.deserialize(keyOf(bytes), topic)
      const timeBefore = (distance: number): number => Number(bytes.readBigInt64BE(bytes.length - distance))
      return { key, window: windowOf(timeBefore(suffixBytes), timeBefore(TIME_BYTES)) }
    },
    prepare: async (use) => inner.prepare?.(use),
    prepareFor: (bytes, topic, signal) => inner.prepareFor?.(keyOf(bytes), topic, signal),
    partitionKey: withPartitionKey((binary) => binary.slice(0, -suffixBytes), keyOf),
  }
}

/** A key that Java has written can have any 64-bit time. Other values throw. */
function timeOf(time: number): string {
  if (Number.isSafeInteger(time)) return int64(time)
  const bytes = Buffer.allocUnsafe(TIME_BYTES)
  bytes.writeBigInt64BE(BigInt(time))
  return binaryOf(bytes)
}
