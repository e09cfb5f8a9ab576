/** Keeps the digits of the JSON numbers that a JavaScript number would round. */

/**
 * Arithmetic uses the nearest number, so a callback that expects a number keeps working. `String` and `JSON.stringify`
 * return the original digits.
 */
export class LongNumber extends Number {
  /** Equal digits share one object, so that `===`, `Map` and `Set` compare IDs correctly. */
  static readonly #instances = new Map<string, WeakRef<LongNumber>>()
  static readonly #collected = new FinalizationRegistry<string>((source) => {
    if (LongNumber.#instances.get(source)?.deref() === undefined) LongNumber.#instances.delete(source)
  })
  readonly #source: string

  private constructor(source: string) {
    super(source)
    this.#source = source
  }

  static of(source: string): LongNumber {
    const known = LongNumber.#instances.get(source)?.deref()
    if (known !== undefined) return known
    const created = new LongNumber(source)
    LongNumber.#instances.set(source, new WeakRef(created))
    LongNumber.#collected.register(created, source)
    return created
  }

  override toString(radix = 10): string {
    return radix === 10 ? this.#source : super.toString(radix)
  }

  toJSON(): unknown {
    return JSON.rawJSON(this.#source)
  }
}

/** A number with at most 15 digits and an exponent below 100 is exact. A match can also be inside a string. */
const CANDIDATES = /(?<![\w."])\d(?:[\d.]{15,}(?:[eE][+-]?\d+)?|[\d.]*[eE][+-]?\d{3,})/g

export function isInteger(source: string): boolean {
  return /^-?\d+$/.test(source)
}

function significantDigitsOf(source: string): string {
  return source.replace(/e.*|\D/gi, '').replace(/^0+|(?<!0)0+$/g, '')
}

function isRounded(source: string): boolean {
  const written = String(Number(source))
  if (written === source) return false
  if (isInteger(source)) return source !== '-0'
  // Many libraries write a double with 17 digits, such as 0.10000000000000001 for 0.1. That is the same number.
  const digits = significantDigitsOf(source)
  return digits !== significantDigitsOf(written) && digits !== significantDigitsOf(Number(source).toPrecision(17))
}

/** `keep` returns the value of a number that would be rounded. Only a text with such a number needs a reviver. */
export function parseExactly(text: string, keep = (source: string): unknown => LongNumber.of(source)): unknown {
  if (text.match(CANDIDATES)?.some(isRounded) !== true) return JSON.parse(text)
  return JSON.parse(text, (_, value: unknown, { source = '' }) =>
    typeof value === 'number' && isRounded(source) ? keep(source) : value,
  )
}
