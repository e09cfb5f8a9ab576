/**
 * The public API of `kavka`. The compiled declarations of this file are the package's types, so it must not reference
 * types from other files.
 */
/** Options for `startNode`. By default, the node uses free local ports and deletes its data when it stops. */
export interface NodeOptions {
  /** The client port. Default: a free port. */
  readonly port?: number
  /** The data directory. Default: a temporary directory that is not synced, and is deleted when the node stops. */
  readonly data?: string
  /**
   * Settings as in Kafka's `server.properties`, for example `{ 'num.partitions': 3 }`. They override the development
   * defaults.
   */
  readonly properties?: Readonly<Record<string, string | number | boolean>>
  /** The level of log output on standard error. Default: no logging. */
  readonly log?: 'error' | 'warn' | 'info' | 'debug'
  /** Serves the web console and the HTTP API (`/api/v1`) on loopback, without authentication. Default: false. */
  readonly console?: boolean
}

/** A running node. */
export interface KavkaNode {
  /** The bootstrap servers for Kafka clients, as `host:port`. */
  readonly bootstrap: string[]
  /** The base URL of `/metrics`, `/healthz` and `/readyz`, and of the console if it is enabled. */
  readonly httpUrl: string
  /** Resolves with the cause if the node fails fatally, for example after a disk failure. */
  readonly failed: Promise<Error>
  /**
   * Completes in-flight requests and shuts down. Leaves no timers, sockets or temporary files, so the process can exit.
   */
  stop(): Promise<void>
  /** Stops the node at the end of the block: `await using node = await startNode()`. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a node in this process. Resolves when it is ready for clients.
 *
 * ```js
 * const node = await startNode()
 * const kafka = new Kafka({ brokers: node.bootstrap })
 * // …
 * await node.stop()
 * ```
 */
export async function startNode(options: NodeOptions = {}): Promise<KavkaNode> {
  const { run } = await import('./library/run.ts')
  return run(options)
}
