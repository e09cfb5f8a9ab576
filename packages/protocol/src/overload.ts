/** A broker's report that its work has reached the capacity of its CPU or disk. */
import { formatBytes } from '@kavka/kernel'
import type { TopicPartition } from './ids.ts'

export type Strain = {
  /** False if the resource is fully used, but requests hardly wait for it. */
  readonly isSlow: boolean
  readonly delayMs: number
} & (
  | { readonly resource: 'cpu'; readonly utilizationPercent: number; readonly cpuMsPerSecond: number }
  | { readonly resource: 'disk'; readonly bytesPerSecond: number; readonly syncsPerSecond: number }
)

export type OverloadReport = Strain & {
  /** The busiest first, by the bytes that were appended and consumed. */
  readonly partitions: readonly (TopicPartition & { readonly bytesPerSecond: number })[]
  /** The busiest first. Empty if the user may not describe the cluster. */
  readonly clients: readonly {
    readonly clientId: string
    readonly user: string
    readonly host: string
    readonly requestsPerSecond: number
    readonly bytesPerSecond: number
  }[]
}

export function describeStrain(strain: Strain): string {
  return strain.resource === 'disk'
    ? `its disk takes ${strain.delayMs} ms per sync at ${formatBytes(strain.bytesPerSecond)}/s and ${strain.syncsPerSecond} syncs/s`
    : `its event loop is ${strain.utilizationPercent}% busy and ${strain.delayMs} ms late, using ${(strain.cpuMsPerSecond / 1000).toFixed(2)} cores`
}
