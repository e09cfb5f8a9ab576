/** The events of one instance. A listener that throws or rejects is logged, and does not disturb processing. */
import type { Logger } from '@kavka/client-api'
import type { StreamsEvents } from '../../types/application.ts'
import { StreamsError } from '../../types/errors.ts'
import { asError } from './recoverable.ts'

type Name = keyof StreamsEvents
type Listener<Event> = (event: Event) => unknown

export class Events {
  readonly #logger: Logger
  readonly #listeners: { readonly [One in Name]: Set<Listener<StreamsEvents[One]>> } = {
    state: new Set(),
    restore: new Set(),
    recovery: new Set(),
  }

  constructor(logger: Logger) {
    this.#logger = logger
  }

  on<One extends Name>(name: One, listener: Listener<StreamsEvents[One]>): () => void {
    if (!Object.hasOwn(this.#listeners, name))
      throw new StreamsError(`Unknown event "${name}". The events are ${Object.keys(this.#listeners).join(', ')}`)
    if (typeof listener !== 'function') throw new StreamsError(`The listener of event "${name}" must be a function`)
    this.#listeners[name].add(listener)
    return () => void this.#listeners[name].delete(listener)
  }

  emit<One extends Name>(name: One, event: StreamsEvents[One]): void {
    for (const listener of this.#listeners[name]) {
      new Promise((resolve) => resolve(listener(event))).catch((error: unknown) =>
        this.#logger.error(`A listener of event "${name}" failed: ${asError(error).message}`),
      )
    }
  }
}
