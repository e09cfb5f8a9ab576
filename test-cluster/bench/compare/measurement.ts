import type { ClusterClient } from '../../support/client/cluster-client.ts'
import type { ComparedCluster, Side } from './clusters/compared-cluster.ts'
import type { TlsProtocol } from './clusters/tls.ts'

/** The results of one run of a measurement, by row key. */
export type Figures = Readonly<Record<string, number>>

/** One line of the table. */
export interface Row {
  readonly title: string
  readonly unit:
    | 'MB/s'
    | 'ms'
    | 's'
    | 'MB'
    | 'kB'
    | 'CPU s/GB'
    | '% of a core'
    | 'bytes/byte'
    | 'ms of CPU'
    | 'records/s'
    | 'µs/record'
    | 'writes/s'
  readonly better: 'higher' | 'lower'
  /** The target for Kavka ÷ Kafka: a minimum if higher is better, and a maximum if lower is better. */
  readonly target?: number
  /** An absolute upper bound on Kavka's median, independent of Kafka's result. */
  readonly kavkaMax?: number
  /** The label in the chart. Only rows with a label appear there. */
  readonly inPicture?: string
  /** The title in the README. Only rows with a title appear there. */
  readonly inReadme?: string
}

/**
 * The cluster state that a measurement needs, in execution order:
 *
 * - `start`: created but not started; the measurement starts it
 * - `fresh`: running, with no load so far
 * - `warm`: JIT-compiled, with its memory paged in. Measurements with the same disk and security share the cluster.
 * - `own`: a dedicated fresh cluster, which the measurement may break
 */
export type Phase = 'start' | 'fresh' | 'warm' | 'own'

/** The smallest profile that includes a measurement: the core rows, the published table, or all. */
export type Profile = 'quick' | 'published' | 'full'

export interface Measurement {
  /** The name that `--only` matches. */
  readonly name: string
  /** Heading in the table. */
  readonly group: string
  readonly phase: Phase
  readonly profile: Profile
  readonly sides: readonly Side[]
  /** The size of a dedicated cluster. Defaults to three. */
  readonly nodes?: number
  /** Setting overrides for a dedicated cluster. */
  readonly properties?: Readonly<Record<string, string>>
  /** If set, the cluster uses TLS for client and inter-node connections. */
  readonly securityProtocol?: TlsProtocol
  /** If true, each node has its own `LimitedDisk`. */
  readonly hasLimitedDisk?: boolean
  /** If true, it leaves a burden on its warm cluster, so its rounds follow those of the other measurements. */
  readonly runsLast?: boolean
  readonly rows: Readonly<Record<string, Row>>
  /** Further figures, which only the table of a pair can show. */
  readonly pairRows?: Readonly<Record<string, Row>>
  /** The keys of the rows whose ratio to the baseline is published. If set, the measurement also runs in pairs. */
  readonly paired?: readonly string[]
  /** Replaces the default warm-up, if this is the first measurement on its cluster. */
  warmUp?(bench: Bench): Promise<WarmedUp>
  measure(bench: Bench): Promise<Figures>
}

export interface WarmedUp {
  /** Becomes `warmTopic`. */
  readonly topic: string
  /** The CPU time per record of each step, in microseconds. */
  readonly costs: readonly number[]
}

/** Workload sizes from the command line. */
export interface Sizes {
  /** The data volume of a measurement with Java's producer or with compaction. */
  readonly megabytes: number
  /** The size of the topic that consumers read. */
  readonly warmMegabytes: number
  /** After this many steps, a cluster is measured even if its CPU time per record is still falling. */
  readonly warmUpStepsMax: number
  /** The duration of each load. */
  readonly seconds: number
  /** The duration of idle measurements. */
  readonly idleSeconds: number
  /** The data volume to recover after a kill. */
  readonly recoveryMegabytes: number
}

/** The context of a measurement. */
export interface Bench {
  readonly side: Side
  readonly round: number
  readonly cluster: ComparedCluster
  readonly client: ClusterClient
  readonly sizes: Sizes
  /**
   * The topics of the current measurement. They are deleted afterwards so that a long-lived cluster does not fill the
   * disk.
   */
  readonly topics: string[]
  /** The topic that consumers read. An empty string until the cluster is warm. */
  readonly warmTopic: string
  /** If true, `comparedTopic` sets `flush.messages=1`. */
  readonly syncsTopics?: boolean
  /** In a pair, resolves when the other side is also ready for its next load. */
  readonly waitForOtherSide?: (() => Promise<void>) | undefined
}

/** The key of a figure that Kafka reached with `flush.messages=1`. */
export const syncedKey = (key: string): string => `synced.${key}`

export const bothSides: readonly Side[] = ['kafka', 'kavka']
