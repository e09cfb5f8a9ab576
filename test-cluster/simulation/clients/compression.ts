import type { Random } from '@kavka/kernel'
import type { CompressionCodec } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'

/** The output of gzip and zstd depends on the version of Node.js, so a seed would not replay with them. */
const CODECS = ['none', 'lz4', 'snappy'] as const

/** Chooses the codec of a client's next batch. */
export function compressionOf({
  cluster,
  random,
}: {
  readonly cluster: Cluster
  readonly random: Random
}): CompressionCodec {
  return cluster.swarm.compresses ? CODECS[random.below(CODECS.length)]! : 'none'
}
