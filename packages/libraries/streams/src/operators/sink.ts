import { encoderOf, partitionKeyOf } from '../serdes/binary-forms.ts'
import type { Encode } from '../serdes/binary-forms.ts'
import { binaryOf } from '../state/binary-string.ts'
import type { Serde } from '../types/serde.ts'
import type { Forward } from './operator.ts'
import type { TaskServices } from './task-services.ts'
import type { SerdePair } from './typed-store.ts'

export function sink(context: TaskServices, topic: string, serdes: SerdePair, usesWholeKey: boolean): Forward {
  const encodeKey = encoderOf(serdes.key) ?? checkedEncoder(serdes.key, topic)
  const encodeValue = encoderOf(serdes.value) ?? checkedEncoder(serdes.value, topic)
  const narrow = usesWholeKey ? undefined : partitionKeyOf(serdes.key)
  return (key, value, timestamp) => {
    const keyBytes = key === null ? null : encodeKey(key)
    const partitionKey = keyBytes === null ? undefined : narrow?.(keyBytes)
    context.send(topic, keyBytes, value === null ? null : encodeValue(value), timestamp, partitionKey)
  }
}

function checkedEncoder(serde: Serde<unknown>, topic: string): Encode<unknown> {
  return (value) => {
    const bytes: unknown = serde.serialize(value, topic)
    if (Buffer.isBuffer(bytes)) return binaryOf(bytes)
    if (bytes instanceof Uint8Array) return binaryOf(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
    throw new TypeError(`A serde of topic ${topic} returned a value of type ${typeof bytes}; it must return a Buffer`)
  }
}
