import type { Operation, Outcome, Timed } from './operation.ts'

type Body<Op extends Operation> = Omit<Op, Exclude<keyof Timed, 'process'>>
type AnyBody = Operation extends infer Op ? (Op extends Operation ? Body<Op> : never) : never
type Change = Readonly<Record<string, unknown>>

interface OpenOperation {
  readonly body: AnyBody
  readonly invokedMs: number
}

/** A line of a history file, as Jepsen writes them: an invocation or a completion. */
export interface HistoryLine {
  readonly type: 'invoke' | Outcome
  readonly timeMs: number
  readonly process: string
  readonly f: Operation['f']
  readonly value: unknown
}

/** An invoked operation, which must be completed exactly once. */
export interface Invocation {
  /** The operation succeeded. `seen` contains the response data. */
  ok(seen?: Change): void
  /** The operation definitely had no effect. */
  fail(error: string, seen?: Change): void
  /** The operation may have taken effect, or may do so later. */
  info(error: string, seen?: Change): void
}

/** Records client operations. Operations that are still open at the end have an unknown outcome. */
export class HistoryRecorder {
  /** The number of acknowledged records so far. */
  acknowledged = 0
  readonly #nowMs: () => number
  readonly #done: Operation[] = []
  readonly #open = new Set<OpenOperation>()
  readonly #lastWriteMs = new Map<string, number>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  invoke(body: AnyBody): Invocation {
    const open: OpenOperation = { body, invokedMs: this.#nowMs() }
    this.#open.add(open)
    return {
      ok: (seen) => this.#complete(open, 'ok', null, seen),
      fail: (error, seen) => this.#complete(open, 'fail', error, seen),
      info: (error, seen) => this.#complete(open, 'info', error, seen),
    }
  }

  /** For reads. An unfinished read carries no information, so only completed ones are recorded. */
  draft(body: AnyBody): Pick<Invocation, 'ok'> {
    const open: OpenOperation = { body, invokedMs: this.#nowMs() }
    return { ok: (seen) => this.#done.push(operationOf(open, 'ok', this.#nowMs(), null, seen)) }
  }

  /** Returns all operations so far. Open ones are reported as `info` without a completion time. */
  history(): Operation[] {
    const open = [...this.#open].map((one) => operationOf(one, 'info', Infinity, 'never returned'))
    return [...this.#done, ...open]
  }

  /** When the latest acknowledged write to a partition was sent. */
  lastWriteMs(key: string): number {
    return this.#lastWriteMs.get(key) ?? -Infinity
  }

  #complete(open: OpenOperation, outcome: Outcome, error: string | null, seen: Change = {}): void {
    if (!this.#open.delete(open)) throw new Error(`completed twice: ${JSON.stringify(open.body)}`)
    const { body, invokedMs } = open
    if (body.f === 'send' && outcome === 'ok') {
      this.acknowledged += body.values.length
      this.#lastWriteMs.set(body.key, Math.max(this.lastWriteMs(body.key), invokedMs))
    }
    this.#done.push(operationOf(open, outcome, outcome === 'info' ? Infinity : this.#nowMs(), error, seen))
  }
}

function operationOf(
  open: OpenOperation,
  outcome: Outcome,
  returnedMs: number,
  error: string | null,
  seen: Change = {},
): Operation {
  return { ...open.body, ...seen, invokedMs: open.invokedMs, returnedMs, outcome, error } as Operation
}

/** Converts the history to events in time order. Unfinished operations have no completion event. */
export function linesOf(history: readonly Operation[]): HistoryLine[] {
  const lines = history.flatMap((operation) => {
    const { process, invokedMs, returnedMs, outcome, f, ...value } = operation
    const invoked: HistoryLine = { type: 'invoke', timeMs: invokedMs, process, f, value: f === 'send' ? value : null }
    const returned: HistoryLine = { type: outcome, timeMs: returnedMs, process, f, value }
    return Number.isFinite(returnedMs) ? [invoked, returned] : [invoked]
  })
  return lines.sort((a, b) => a.timeMs - b.timeMs)
}
