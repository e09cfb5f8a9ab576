/** Gives each HTTP connection the same share of the event loop as a Kafka connection. */
import type { FairShares, HttpRequest, WorkBudget } from '@kavka/network'

interface Share {
  readonly budget: WorkBudget
  /** Pipelined requests wait for each other, because a budget has at most one waiter. */
  admitted: Promise<void>
}

export class HttpShares {
  readonly #shares: FairShares
  readonly #byConnection = new WeakMap<object, Share>()

  constructor(shares: FairShares) {
    this.#shares = shares
  }

  /**
   * Resolves when the request may start. The returned request also waits before it delivers its body, which can arrive
   * much later. Rejects if the client has disconnected in the meantime.
   */
  async admit(request: HttpRequest): Promise<HttpRequest> {
    const nextSlice = (): Promise<void> => this.#nextSlice(request)
    await nextSlice()
    return {
      ...request,
      readBody: async (bytesMax) => {
        const body = await request.readBody(bytesMax)
        await nextSlice()
        return body
      },
      streamBody: () => paced(request.streamBody(), nextSlice),
    }
  }

  async #nextSlice({ connection, method, signal }: HttpRequest): Promise<void> {
    const share = this.#byConnection.getOrInsertComputed(connection, () => ({
      budget: this.#shares.asyncBudget(),
      admitted: Promise.resolve(),
    }))
    await (share.admitted = share.admitted.then(() => untilAdmitted(share.budget, method, signal)))
    signal.throwIfAborted()
  }
}

function untilAdmitted(budget: WorkBudget, method: string, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const closed = (): void => void budget.clientClosed()
    const attempt = (): void => {
      signal.removeEventListener('abort', closed)
      if (signal.aborted || budget.admit(method === 'POST' ? 'produce' : 'fetch', attempt)) resolve()
      else signal.addEventListener('abort', closed)
    }
    attempt()
  })
}

async function* paced(chunks: AsyncIterable<Buffer>, nextSlice: () => Promise<void>): AsyncIterable<Buffer> {
  for await (const chunk of chunks) {
    await nextSlice()
    yield chunk
  }
}
