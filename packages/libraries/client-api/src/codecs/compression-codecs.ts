/**
 * kafkajs's registry of codec plug-ins. All four codecs are built in and have the same wire formats as the plug-ins, so
 * the client accepts a registered plug-in and never calls it.
 */
import { COMPRESSION_CODECS, compress, decompress } from '@kavka/protocol'
import { KafkaJSNonRetriableError } from '../errors/kafkajs-errors.ts'

const RECORD_BATCH_MAGIC = 2

export interface Codec {
  compress(encoder: { readonly buffer: Buffer }): Promise<Buffer>
  decompress(buffer: Buffer): Promise<Buffer>
}

/** An entry has the type `unknown` for assignments, because plug-ins declare their own types. */
export interface CodecRegistry {
  get 1(): () => Codec
  set 1(plugIn: () => unknown)
  get 2(): () => Codec
  set 2(plugIn: () => unknown)
  get 3(): () => Codec
  set 3(plugIn: () => unknown)
  get 4(): () => Codec
  set 4(plugIn: () => unknown)
}

export const CompressionCodecs: CodecRegistry = { 1: builtIn(1), 2: builtIn(2), 3: builtIn(3), 4: builtIn(4) }

function builtIn(id: 1 | 2 | 3 | 4): () => Codec {
  const name = COMPRESSION_CODECS[id]
  return () => ({
    compress: async ({ buffer }) => compress(name, buffer),
    decompress: async (buffer) => {
      const result = decompress(id, buffer, RECORD_BATCH_MAGIC)
      if (!result.ok) throw new KafkaJSNonRetriableError(`Failed to decompress ${name} data: ${result.error.message}`)
      return result.value
    },
  })
}
