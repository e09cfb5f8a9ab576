import type { Logger } from '@kavka/client-api'
import { Application } from './runtime/application.ts'
import { metricsText } from './runtime/base/metrics.ts'
import type {
  CloseOptions,
  KeyQueryMetadata,
  StreamsConfig,
  StreamsEvents,
  StreamsState,
  TaskMetadata,
} from './types/application.ts'
import type { ReadOnlyKeyValueStore, ReadOnlySessionStore, ReadOnlyWindowStore } from './types/queries.ts'
import type { Topology } from './types/topology.ts'

/** One instance of a stream processing application. Instances with the same `applicationId` share its tasks. */
export class KafkaStreams implements AsyncDisposable {
  readonly #application: Application

  /** Validates the options and the topology. It does not connect. */
  constructor(topology: Topology, config: StreamsConfig) {
    this.#application = new Application(topology, config)
  }

  get state(): StreamsState {
    return this.#application.state
  }

  /**
   * Resolves after `close`, and rejects when processing fails. If nothing handles the failure, it is an unhandled
   * rejection, which ends the process.
   */
  get stopped(): Promise<void> {
    return this.#application.stopped
  }

  /**
   * Resolves when the instance has joined its group and restored its first tasks, or when it is closed before that.
   * It also resolves when the instance begins to wait for instances with an older topology to stop.
   * Waits while no broker is reachable. An instance starts only once.
   */
  start(): Promise<void> {
    return this.#application.start()
  }

  /** Commits, leaves the group and releases the state directory and the connections. */
  close(options?: CloseOptions): Promise<void> {
    return this.#application.close(options)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Returns a function that removes the listener. */
  on<Name extends keyof StreamsEvents>(name: Name, listener: (event: StreamsEvents[Name]) => unknown): () => void {
    return this.#application.events.on(name, listener)
  }

  /** The tasks of this instance. */
  tasks(): TaskMetadata[] {
    return this.#application.tasks()
  }

  store<K = unknown, V = unknown>(name: string): ReadOnlyKeyValueStore<K, V> {
    return this.#application.queries.keyValue(name)
  }

  windowStore<K = unknown, V = unknown>(name: string): ReadOnlyWindowStore<K, V> {
    return this.#application.queries.window(name)
  }

  sessionStore<K = unknown, V = unknown>(name: string): ReadOnlySessionStore<K, V> {
    return this.#application.queries.session(name)
  }

  /** Assumes that the store's input is partitioned by the default partitioner. */
  queryMetadataForKey(store: string, key: unknown): KeyQueryMetadata {
    return this.#application.queries.metadata(store, key)
  }

  /** The metrics of this instance, in the text format of Prometheus. */
  metrics(): Promise<string> {
    return metricsText(this.#application)
  }

  logger(): Logger {
    return this.#application.logger
  }
}
