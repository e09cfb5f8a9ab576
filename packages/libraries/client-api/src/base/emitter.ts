/** The instrumentation events of one producer, consumer or admin client. */
import { systemScheduler } from '@kavka/kernel'
import { translateError } from '../errors/translate-error.ts'
import type { InstrumentationEvent } from '../types/events.ts'
import type { Logger } from '../types/logger.ts'
import { invalid } from './arguments.ts'

type Listener = (event: InstrumentationEvent<unknown>) => unknown

/** The IDs are unique across all clients. */
let nextId = 0

export class Emitter {
  /** The prefix of the event types, such as `consumer`. */
  readonly owner: string
  readonly #events: Readonly<Record<string, string>>
  readonly #logger: Logger
  readonly #listeners = new Map<string, readonly Listener[]>()

  /** `events` maps the constants that the application uses to event types. */
  constructor(owner: string, events: Readonly<Record<string, string>>, logger: Logger) {
    this.owner = owner
    this.#events = events
    this.#logger = logger
  }

  /** Returns a function that removes the listener. */
  readonly on = (type: string, listener: (event: never) => unknown): (() => void) => {
    if (!Object.values(this.#events).includes(type)) {
      const names = Object.keys(this.#events).map((name) => `${this.owner}.events.${name}`)
      throw invalid(`Event name should be one of ${names.join(', ')}`)
    }
    if (typeof listener !== 'function') throw invalid(`The listener of ${type} must be a function`)
    // The wrapper lets a function that was added twice be removed once.
    const added: Listener = (event) => listener(event as never)
    this.#listeners.set(type, [...this.#listenersOf(type), added])
    return () => {
      this.#listeners.set(
        type,
        this.#listenersOf(type).filter((one) => one !== added),
      )
    }
  }

  /** Lets the caller skip building a payload that nobody receives. */
  has(type: string): boolean {
    return this.#listenersOf(type).length > 0
  }

  /** A listener that throws or rejects is logged, and does not disturb the client. */
  emit(type: string, payload: unknown = null): void {
    if (!this.has(type)) return
    const event = { id: nextId++ as unknown as string, type, timestamp: systemScheduler.wallMs(), payload }
    for (const listener of this.#listenersOf(type)) void this.#call(listener, event)
  }

  async #call(listener: Listener, event: InstrumentationEvent<unknown>): Promise<void> {
    try {
      await listener(event)
    } catch (error) {
      const { message, stack } = translateError(error)
      this.#logger.error(`Failed to execute listener: ${message}`, { eventName: event.type, stack })
    }
  }

  #listenersOf(type: string): readonly Listener[] {
    return this.#listeners.get(type) ?? []
  }
}
