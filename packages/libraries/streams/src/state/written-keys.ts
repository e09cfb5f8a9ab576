const BITS_PER_WORD = 32
/** A full filter then lets about 3 % of the absent keys pass. */
const WORDS_PER_KEY = 0.375

/**
 * A Bloom filter of the keys that were written to the disk in the current generation. Most keys of a new window are
 * absent, and LevelDB answers that slowly, and compacts the files that it has searched in vain.
 */
export class WrittenKeys {
  /** Increases when the filter is full, and forgets its keys. */
  generation = 0
  readonly #words: Int32Array
  #count = 0

  constructor(bytes: number) {
    this.#words = new Int32Array(Math.max(1, Math.floor(bytes / Int32Array.BYTES_PER_ELEMENT)))
  }

  mayHave(hash: number): boolean {
    const mask = maskOf(hash)
    return (this.#words[this.#indexOf(hash)]! & mask) === mask
  }

  add(hash: number): void {
    if (this.mayHave(hash)) return
    this.#words[this.#indexOf(hash)]! |= maskOf(hash)
    if (++this.#count * WORDS_PER_KEY <= this.#words.length) return
    this.#words.fill(0)
    this.#count = 0
    this.generation++
  }

  #indexOf(hash: number): number {
    return (hash >>> 1) % this.#words.length
  }
}

/** All three bits of a key are in one word, so a test reads memory once. */
function maskOf(hash: number): number {
  const mixed = Math.imul(hash, 0x9e_37_79_b1) >>> 17
  return (1 << (mixed % BITS_PER_WORD)) | (1 << ((mixed >> 5) % BITS_PER_WORD)) | (1 << (mixed >> 10))
}
