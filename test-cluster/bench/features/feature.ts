import type { Bench, Measurement } from '../compare/measurement.ts'

/** Microseconds per operation. */
export interface Cost {
  readonly timeUs?: number
  readonly cpuUs?: number
}

/** One side's result for one job. */
export interface Timing extends Cost {
  /** Names the operation and its input. It identifies the row in all result files. */
  readonly job: string
  /** Set if the row does not compare with Apache Kafka. */
  readonly peer?: Peer
}

export interface Peer extends Cost {
  readonly name: string
}

export interface FeatureBench extends Bench {
  /** Multiplies all durations and volumes. */
  readonly scale: number
}

interface Named {
  /** The name that `--only` matches. */
  readonly name: string
  readonly title: string
}

/** A feature of the brokers. `measure` throws unless the work was done. */
export interface ClusterFeature extends Named {
  /** The default is the shared cluster of three nodes, for Kafka and for Kavka. */
  readonly cluster?: Partial<Pick<Measurement, 'phase' | 'sides' | 'nodes' | 'properties' | 'securityProtocol'>>
  measure(bench: FeatureBench): Promise<Timing[]>
}

/** A feature that another benchmark measures, with a cluster of its own. */
export interface ProgramFeature extends Named {
  run(scale: number): Promise<Timing[]>
}

export function scaled({ scale }: { readonly scale: number }, count: number): number {
  return Math.ceil(count * scale)
}

export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`
}
