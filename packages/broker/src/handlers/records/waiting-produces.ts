/**
 * Queues Produce requests that wait for metadata, for schema validation or for a compression thread, and later requests
 * of the same connection, to preserve their order.
 */
export class WaitingProduces {
  /**
   * One promise per connection. It resolves when the connection's last queued request has started its append or has
   * been rejected.
   */
  readonly #lastBegun = new Map<string, Promise<void>>()

  has(connectionId: string): boolean {
    return this.#lastBegun.size > 0 && this.#lastBegun.has(connectionId)
  }

  /**
   * Calls `begin` after the connection's earlier requests have started. `begin` resolves once its own append has
   * started.
   */
  enter<Answer>(
    connectionId: string,
    begin: () => Promise<{ readonly answer: Answer | Promise<Answer> }>,
  ): Promise<Answer> {
    const begun = (this.#lastBegun.get(connectionId) ?? Promise.resolve()).then(begin)
    const leave = (): void => {
      if (this.#lastBegun.get(connectionId) === last) this.#lastBegun.delete(connectionId)
    }
    const last = begun.then(leave, leave)
    this.#lastBegun.set(connectionId, last)
    return begun.then(({ answer }) => answer)
  }
}
