import type { Serde } from '../types/serde.ts'
import type { Forward } from './operator.ts'
import type { TaskServices } from './task-services.ts'
import type { SerdePair } from './typed-store.ts'

export function sink(context: TaskServices, topic: string, serdes: SerdePair, usesWholeKey: boolean): Forward {
  return (key, value, timestamp) => {
    const keyBytes = encode(serdes.key, key, topic)
    const partitionKey = keyBytes === null || usesWholeKey ? undefined : serdes.key.partitionKey?.(keyBytes)
    context.send(topic, keyBytes, encode(serdes.value, value, topic), timestamp, partitionKey)
  }
}

/** The producer would reject a wrong result later, when the record that caused it is no longer known. */
function encode(serde: Serde<unknown>, value: unknown, topic: string): Buffer | null {
  if (value === null) return null
  const bytes = serde.serialize(value, topic)
  if (bytes instanceof Uint8Array) return bytes
  throw new TypeError(`A serde of topic ${topic} returned a value of type ${typeof bytes}; it must return a Buffer`)
}
