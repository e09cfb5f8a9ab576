import type { Scheduler } from '@kavka/kernel'
import type { Answer, QueryMessage, Subject } from '../supervisor/messages.ts'

export interface QueriesDependencies {
  readonly scheduler: Pick<Scheduler, 'after'>
  send(message: QueryMessage): void
  /** A long answer is given in parts, because each message is encoded and decoded in one event-loop tick. */
  answer(subject: Subject): Promise<Answer | readonly string[] | AsyncIterable<string>>
}

/** One end of a channel on which both sides send queries. */
export class Queries {
  readonly #deps: QueriesDependencies
  readonly #pending = new Map<number, (answer: Answer, isPartial?: boolean) => void>()
  #nextId = 0

  constructor(deps: QueriesDependencies) {
    this.#deps = deps
  }

  async ask(subject: Subject, timeoutMs: number): Promise<Answer> {
    return (await this.askInParts(subject, timeoutMs))?.join('') ?? null
  }

  askInParts(subject: Subject, timeoutMs: number): Promise<readonly string[] | null> {
    const parts: string[] = []
    const id = this.#nextId++
    return new Promise((resolve) => {
      const timer = this.#deps.scheduler.after(timeoutMs, () => this.#pending.get(id)?.(null))
      this.#pending.set(id, (answer, isPartial = false) => {
        if (answer !== null) parts.push(answer)
        if (isPartial) return
        timer.cancel()
        this.#pending.delete(id)
        resolve(answer === null ? null : parts)
      })
      this.#deps.send({ kind: 'query', id, subject })
    })
  }

  receive(message: QueryMessage): void {
    if (message.kind === 'answer') return this.#pending.get(message.id)?.(message.answer, message.isPartial)
    void this.#respond(message.id, message.subject)
  }

  async #respond(id: number, subject: Subject): Promise<void> {
    const answer = await this.#deps.answer(subject)
    if (answer === null || typeof answer === 'string') return this.#deps.send({ kind: 'answer', id, answer })
    try {
      for await (const part of answer) this.#deps.send({ kind: 'answer', id, answer: part, isPartial: true })
      this.#deps.send({ kind: 'answer', id, answer: '' })
    } catch {
      // A failed scrape appears as `kavka_process_up 0`.
      this.#deps.send({ kind: 'answer', id, answer: null })
    }
  }

  close(): void {
    for (const settle of this.#pending.values()) settle(null)
  }
}
