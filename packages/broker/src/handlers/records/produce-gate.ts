/** A stage returns a promise only if it has to wait, so a request that never waits creates no promise. */
export type Stage<Request> = (request: Request) => Promise<void> | void

/**
 * Keeps the Produce requests of each connection in order. While a request waits in any stage, the later requests of its
 * connection wait before their first stage.
 */
export class ProduceGate {
  /** A connection's promise resolves when its last waiting request has passed all stages or has failed. */
  readonly #lastPassed = new Map<string, Promise<void>>()

  isClosed(connectionId: string): boolean {
    return this.#lastPassed.size > 0 && this.#lastPassed.has(connectionId)
  }

  /** Runs the stages in order. Returns null if the request has passed all of them without waiting. */
  pass<Request>(connectionId: string, request: Request, stages: readonly Stage<Request>[]): Promise<void> | null {
    const passing = this.isClosed(connectionId)
      ? runAfter(this.#lastPassed.get(connectionId)!, request, stages)
      : run(request, stages)
    if (passing !== null) this.#closeUntil(passing, connectionId)
    return passing
  }

  #closeUntil(passing: Promise<void>, connectionId: string): void {
    const open = (): void => {
      if (this.#lastPassed.get(connectionId) === passed) this.#lastPassed.delete(connectionId)
    }
    const passed = passing.then(open, open)
    this.#lastPassed.set(connectionId, passed)
  }
}

function run<Request>(request: Request, stages: readonly Stage<Request>[]): Promise<void> | null {
  for (let index = 0; index < stages.length; index++) {
    const wait = stages[index]!(request)
    if (wait !== undefined) return runAfter(wait, request, stages.slice(index + 1))
  }
  return null
}

async function runAfter<Request>(
  wait: Promise<void>,
  request: Request,
  stages: readonly Stage<Request>[],
): Promise<void> {
  await wait
  await run(request, stages)
}
