import type { Random } from '@kavka/kernel'
import { canOverlap } from './nemesis.ts'
import type { Nemesis } from './nemesis.ts'

/** Yields every nemesis once, in random order, before repeating any. */
export class Deck {
  readonly #all: readonly Nemesis[]
  readonly #random: Random
  #left: Nemesis[] = []

  constructor(all: readonly Nemesis[], random: Random) {
    this.#all = all
    this.#random = random
  }

  next(): Nemesis | null {
    if (this.#left.length === 0) this.#left = [...this.#all]
    if (this.#left.length === 0) return null
    return this.#left.splice(this.#random.below(this.#left.length), 1)[0]!
  }

  /** Picks a nemesis that can overlap with `first`, without removing it from the deck. */
  nextOverlapping(first: Nemesis): Nemesis | null {
    const candidates = this.#all.filter((nemesis) => canOverlap(first, nemesis))
    return candidates[this.#random.below(Math.max(1, candidates.length))] ?? null
  }
}
