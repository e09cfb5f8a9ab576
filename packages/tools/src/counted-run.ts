import type { Terminal } from './tool.ts'

/** The state of a tool's loop, which ends after `countMax` records or on Ctrl-C. */
export class CountedRun {
  count = 0
  /** The exit code of the signal, or 0. */
  exitCode = 0
  isStopped = false
  readonly #countMax: number

  /** `wake` ends the wait of the loop. */
  constructor(terminal: Terminal, countMax: number, wake: () => void = () => {}) {
    this.#countMax = countMax
    terminal.onInterrupt((exitCode) => {
      this.exitCode = exitCode
      this.isStopped = true
      wake()
    })
  }

  get left(): number {
    return this.#countMax - this.count
  }

  get isOn(): boolean {
    return !this.isStopped && this.left > 0
  }
}
