import { counted } from '@kavka/operations'

const REFRESH_MS = 200
const CLEAR_LINE = '\r\u001B[K'

/** Shows the progress of one pass on standard error, if that is a terminal. */
export class ProgressLine implements Disposable {
  readonly #verb: string
  #shownMs = performance.now()
  #isShown = false

  constructor(verb: string) {
    this.#verb = verb
  }

  readonly update = (records: number, fraction: number): void => {
    if (!process.stderr.isTTY || performance.now() - this.#shownMs < REFRESH_MS) return
    ;[this.#shownMs, this.#isShown] = [performance.now(), true]
    process.stderr.write(`${CLEAR_LINE}${this.#verb} ${counted(records, 'record')} (${Math.floor(100 * fraction)}%)`)
  };

  [Symbol.dispose](): void {
    if (this.#isShown) process.stderr.write(CLEAR_LINE)
  }
}
