import type { NodeId } from '@kavka/protocol'

export interface BatchedRequestsOptions<Item, Answer, Target> {
  readonly itemsMax: number
  /** Items with the same key never share a request, because their results could not be distinguished. */
  readonly keyOf: (item: Item) => string | number
  /** Returns one result per item, in order, or null if there was no response. */
  send(target: Target, items: readonly Item[]): Promise<readonly Answer[] | null>
}

interface Waiting<Item, Answer> {
  readonly item: Item
  readonly answer: (answer: Answer | null) => void
}

/**
 * Batches small requests to a target, which is usually another broker. Only one request per target is in flight. Items
 * that are added in the meantime go into the next request.
 */
export class BatchedRequests<Item, Answer, Target = NodeId> {
  readonly #options: BatchedRequestsOptions<Item, Answer, Target>
  readonly #queues = new Map<Target, Waiting<Item, Answer>[]>()
  readonly #busy = new Set<Target>()

  constructor(options: BatchedRequestsOptions<Item, Answer, Target>) {
    this.#options = options
  }

  /** Resolves with null if there was no response. The request may still have taken effect. */
  ask(target: Target, item: Item): Promise<Answer | null> {
    return new Promise((answer) => {
      this.#queues.getOrInsert(target, []).push({ item, answer })
      if (!this.#busy.has(target)) void this.#run(target)
    })
  }

  async #run(target: Target): Promise<void> {
    this.#busy.add(target)
    // Let other items from the same event-loop tick join the request.
    await Promise.resolve()
    for (let batch = this.#take(target); batch.length > 0; batch = this.#take(target)) {
      const answers = await this.#options
        .send(
          target,
          batch.map(({ item }) => item),
        )
        .catch(() => null)
      batch.forEach(({ answer }, index) => answer(answers?.[index] ?? null))
    }
    this.#busy.delete(target)
  }

  #take(target: Target): readonly Waiting<Item, Answer>[] {
    const { itemsMax, keyOf } = this.#options
    const keys = new Set<string | number>()
    const batch: Waiting<Item, Answer>[] = []
    const left: Waiting<Item, Answer>[] = []
    for (const waiting of this.#queues.get(target) ?? []) {
      const key = keyOf(waiting.item)
      if (batch.length >= itemsMax || keys.has(key)) left.push(waiting)
      else batch.push(waiting)
      keys.add(key)
    }
    if (left.length > 0) this.#queues.set(target, left)
    else this.#queues.delete(target)
    return batch
  }
}
