import type { RoutePath } from '@kavka/http'
import type { RaftOptions } from '@kavka/controller'
import type { BrokerConfig, Metrics, NodeLayout } from '@kavka/kernel'
import type { LoggerLevels, Readiness } from '@kavka/broker'
import type { LogManagerOptions } from '@kavka/storage'
import type { World } from '../world/world.ts'

/** A node's validated startup configuration. */
export interface NodeSettings {
  readonly config: BrokerConfig
  /** The raw values of the keys that were set explicitly. */
  readonly explicit: ReadonlyMap<string, string>
  readonly layout: NodeLayout
  /** 22 characters; the same on every node of the cluster. May be `UNKNOWN_CLUSTER_ID` before the start. */
  readonly clusterId: string
  /** Options without a configuration key, for simulations. */
  readonly quorum?: Pick<Partial<RaftOptions>, 'logRetainedBytes'>
  readonly journal?: Partial<LogManagerOptions['journal']>
  readonly overwritesReleasedMemory?: LogManagerOptions['overwritesReleasedMemory']
}

/** The sources of `/metrics` and `/readyz`. */
export interface Monitoring {
  readonly scrape: Pick<Metrics, 'chunks' | 'contentType'>
  readonly readiness: () => Readiness | Promise<Readiness>
}

export interface ProcessMonitoring extends Monitoring {
  readonly isDecommissioned: () => boolean
}

/**
 * The dependencies that every part of a node needs. A part that uses anything else from the `World` declares it
 * separately.
 */
export interface PartDependencies extends Pick<World, 'scheduler'> {
  /** Loggers by their names in Kafka. */
  readonly loggers: LoggerLevels
}

/** A node that has started. */
export interface RunningNode {
  /** The startup line that lists the node's listeners. */
  readonly servingLine: string
  /** The advertised address of the first client listener as HOST:PORT, or null if there is none. */
  readonly clientAddress: string | null
  readonly clusterId: string
  /** Bound ports by listener name. */
  readonly ports: ReadonlyMap<string, number>
  readonly httpPort: number
  /** Null if the HTTP port is disabled. */
  readonly httpUrl: string | null
  /** The routes on the HTTP port. */
  httpRoutes(): readonly RoutePath[]
  /** Null if this node does not serve the console. */
  readonly consoleUrl: string | null
  /** The URL of each enabled HTTP service, by the prefix of its settings, such as `kavka.rest.proxy`. */
  readonly serviceUrls: ReadonlyMap<string, string>
  /**
   * Resolves on a fatal error, such as no usable data directory or a failed metadata write. The caller must then stop
   * the node.
   */
  readonly failed: Promise<Error>
  /**
   * Performs a controlled shutdown: moves leadership, completes requests in flight and closes the logs cleanly.
   * Idempotent.
   */
  stop(): Promise<void>
}
