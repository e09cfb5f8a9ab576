import type { Scheduler } from '@kavka/kernel'
import type { Answer, QueryMessage, Subject } from '../supervisor/messages.ts'

export interface QueriesDependencies {
  readonly scheduler: Pick<Scheduler, 'after'>
  send(message: QueryMessage): void
  answer(subject: Subject): Promise<Answer>
}

/** One end of a channel on which both sides send queries. */
export class Queries {
  readonly #deps: QueriesDependencies
  readonly #pending = new Map<number, (answer: Answer) => void>()
  #nextId = 0

  constructor(deps: QueriesDependencies) {
    this.#deps = deps
  }

  ask(subject: Subject, timeoutMs: number): Promise<Answer> {
    const id = this.#nextId++
    return new Promise((resolve) => {
      const timer = this.#deps.scheduler.after(timeoutMs, () => this.#pending.get(id)?.(null))
      this.#pending.set(id, (answer) => {
        timer.cancel()
        this.#pending.delete(id)
        resolve(answer)
      })
      this.#deps.send({ kind: 'query', id, subject })
    })
  }

  receive(message: QueryMessage): void {
    if (message.kind === 'answer') return this.#pending.get(message.id)?.(message.answer)
    void this.#deps
      .answer(message.subject)
      .then((answer) => this.#deps.send({ kind: 'answer', id: message.id, answer }))
  }

  close(): void {
    for (const settle of this.#pending.values()) settle(null)
  }
}
