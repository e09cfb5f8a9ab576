/** The loads that the comparison produces with its own generator. All records have 1 KiB. */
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
}

const pipelined = { partitionsPerRequest: 1, connectionsPerLeader: 2, inFlight: 5 }

export const shapes = {
  keyed: { ...pipelined, partitions: 102, batchBytes: RECORD_BYTES, partitionsPerRequest: 10 },
  single: { ...pipelined, partitions: 102, batchBytes: RECORD_BYTES },
  batch16K: { ...pipelined, partitions: 12, batchBytes: 16 * 1024 },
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
  const load = { ...shape, ...step, bootstrap: cluster.bootstrap, topic, recordBytes: RECORD_BYTES, acks: -1 } as const
  await waitForOtherSide?.()
  const { result, usage } = await withServerUsage(cluster, () => produceLoad(load))
  return {
    ...result,
    recordsPerSecond: result.records / result.seconds,
    cpuMicrosPerRecord: (usage.cpuSeconds * 1e6) / result.records,
    rssMegabytesMax: usage.rssMegabytesMax,
  }
}
