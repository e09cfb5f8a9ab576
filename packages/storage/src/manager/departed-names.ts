/** The partitions whose logs are gone but that may still be in the checkpoint files of a log directory. */

/** Names are often never used again. Beyond this count, every name is assumed to be one of them. */
export const DEPARTED_NAMES_MAX = 256

export class DepartedNames {
  /** Null if there are too many. */
  #names: Set<string> | null = new Set()

  add(name: string): void {
    if (this.#names === null) return
    this.#names.add(name)
    if (this.#names.size > DEPARTED_NAMES_MAX) this.#names = null
  }

  mayInclude(name: string): boolean {
    return this.#names?.has(name) ?? true
  }

  clear(): void {
    this.#names = new Set()
  }
}
