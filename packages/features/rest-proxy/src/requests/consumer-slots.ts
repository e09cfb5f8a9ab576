import { tooManyRequests } from '@kavka/http'
import type { ProxyDeps } from './proxy-node.ts'

/** Limits the consumer instances and share sessions of a node, in total and per user. */
export class ConsumerSlots {
  readonly #deps: Pick<ProxyDeps, 'options' | 'counts'>
  readonly #byUser = new Map<string, number>()

  constructor(deps: Pick<ProxyDeps, 'options' | 'counts'>) {
    this.#deps = deps
  }

  /** Returns the function that frees the slot, which must be called once. Throws a 429 error if no slot is free. */
  take(user: string, api: 'consumer' | 'jobs'): () => void {
    const { nodeId, consumersMax, isAnonymous } = this.#deps.options
    const { open } = this.#deps.counts
    const perUserMax = isAnonymous ? Infinity : Math.ceil(consumersMax / 2)
    const what = `consumers on node ${nodeId} (kavka.rest.proxy.max.consumers)`
    if (open.consumer + open.jobs >= consumersMax)
      throw tooManyRequests('TOO_MANY_CONSUMERS', `Reached the limit of ${consumersMax} ${what}`)
    if ((this.#byUser.get(user) ?? 0) >= perUserMax)
      throw tooManyRequests('TOO_MANY_CONSUMERS', `User:${user} is at the per-user limit of ${perUserMax} ${what}`)
    const adjust = (change: number): void => {
      open[api] += change
      const count = (this.#byUser.get(user) ?? 0) + change
      if (count === 0) this.#byUser.delete(user)
      else this.#byUser.set(user, count)
    }
    adjust(1)
    return () => adjust(-1)
  }
}
