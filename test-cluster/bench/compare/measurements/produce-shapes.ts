/** The loads that the comparison produces with its own generator. Uncompressed records have 1 KiB. */
import type { CompressionCodec } from '@kavka/protocol'
import { jsonBatch } from '../../load/json-batch.ts'
import { produceLoad } from '../../load/produce-load.ts'
import type { ProduceFigures } from '../../load/produce-load.ts'
import type { Bench } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'

export const RECORD_BYTES = 1024

export interface ProduceShape {
  readonly partitions: number
  readonly batchBytes: number
  readonly partitionsPerRequest: number
  readonly connectionsPerLeader: number
  readonly inFlight: number
  /** If set, each batch is a `jsonBatch` with this codec. */
  readonly compression?: CompressionCodec
}

const pipelined = { partitionsPerRequest: 1, connectionsPerLeader: 2, inFlight: 5 }

export const shapes = {
  keyed: { ...pipelined, partitions: 102, batchBytes: RECORD_BYTES, partitionsPerRequest: 10 },
  single: { ...pipelined, partitions: 102, batchBytes: RECORD_BYTES },
  batch16K: { ...pipelined, partitions: 12, batchBytes: 16 * 1024 },
  four16K: { ...pipelined, partitions: 12, batchBytes: 16 * 1024, partitionsPerRequest: 4 },
  ten16K: { ...pipelined, partitions: 102, batchBytes: 16 * 1024, partitionsPerRequest: 10 },
  lz4: { ...pipelined, partitions: 12, batchBytes: 60_000, compression: 'lz4' },
  zstd: { ...pipelined, partitions: 12, batchBytes: 60_000, compression: 'zstd' },
  batch128K: { ...pipelined, partitions: 12, batchBytes: 128 * 1024 },
  sequential: { ...pipelined, partitions: 1, batchBytes: RECORD_BYTES, connectionsPerLeader: 1, inFlight: 1 },
} as const satisfies Record<string, ProduceShape>

export interface ProducedStep extends ProduceFigures {
  readonly recordsPerSecond: number
  /** Of all three nodes. */
  readonly cpuMicrosPerRecord: number
  readonly rssMegabytesMax: number
}

/** Without `recordsPerSecond`, it produces as fast as possible. */
export async function produceStep(
  { cluster, waitForOtherSide }: Bench,
  topic: string,
  shape: ProduceShape,
  step: { readonly seconds: number; readonly recordsPerSecond?: number },
): Promise<ProducedStep> {
  const { bootstrap, security } = cluster
  const records = shape.compression ? { batch: jsonBatch(shape.compression) } : { recordBytes: RECORD_BYTES }
  const load = { ...shape, ...step, ...records, bootstrap, security, topic, acks: -1 } as const
  await waitForOtherSide?.()
  const { result, usage } = await withServerUsage(cluster, () => produceLoad(load))
  return {
    ...result,
    recordsPerSecond: result.records / result.seconds,
    cpuMicrosPerRecord: (usage.cpuSeconds * 1e6) / result.records,
    rssMegabytesMax: usage.rssMegabytesMax,
  }
}
