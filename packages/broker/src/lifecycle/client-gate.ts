/**
 * Holds client requests until this broker is unfenced in its own metadata. A starting node would report no brokers and
 * no topics, and librdkafka would then drop queued records and stop its consumers. Kafka opens its port late instead,
 * but in Kavka other nodes need the port immediately. The requests wait and the connection stays open, because old
 * clients interpret a disconnect during ApiVersions as a sign of an old broker.
 */
export class ClientGate {
  #hasOpened = false
  #isStopped = false
  readonly #decision = Promise.withResolvers<'open' | 'stopped'>()

  /** The promise that a request must wait for, or null if the gate is open. */
  get opening(): Promise<'open' | 'stopped'> | null {
    return this.#hasOpened ? null : this.#decision.promise
  }

  /** Whether the listeners are about to close, so that requests must not wait. */
  get isStopped(): boolean {
    return this.#isStopped
  }

  open(): void {
    if (this.#isStopped) return
    this.#hasOpened = true
    this.#decision.resolve('open')
  }

  stop(): void {
    this.#isStopped = true
    this.#decision.resolve('stopped')
  }
}
