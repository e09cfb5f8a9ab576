/** Checks of the arguments that applications pass, which may come from untyped code. */
import { KafkaJSNonRetriableError } from '../errors/kafkajs-errors.ts'

/** In a shorter name, two other letters make another word. */
const TWO_LETTER_TYPO_LENGTH_MIN = 7

export function invalid(message: string): KafkaJSNonRetriableError {
  return new KafkaJSNonRetriableError(message)
}

/**
 * Rejects a misspelled option, and a Kafka property such as `security.protocol`, which would silently have no effect.
 * Other unknown keys pass, because programs and frameworks share one options object between several calls.
 */
export function checkOptions(owner: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null)
    throw invalid(`The options of ${owner} must be an object, not ${String(options)}`)
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || known.includes(name)) continue
    const meant = known.find((one) => isMisspelling(name, one))
    if (meant !== undefined) throw invalid(`Unknown option "${name}" of ${owner}. Did you mean "${meant}"?`)
    if (name.includes('.')) throw invalid(`Unknown option "${name}" of ${owner}. Its options are ${known.join(', ')}`)
  }
}

/** A match rejects a call, so the rule is stricter than that of `similarNames`, which only suggests. */
function isMisspelling(name: string, option: string): boolean {
  const [given, known] = [name.replaceAll(/[._-]/g, '').toLowerCase(), option.toLowerCase()]
  const shorter = Math.min(given.length, known.length)
  let [prefix, suffix] = [0, 0]
  while (prefix < shorter && given[prefix] === known[prefix]) prefix++
  while (prefix + suffix < shorter && given.at(-1 - suffix) === known.at(-1 - suffix)) suffix++
  const differing = Math.max(given.length, known.length) - prefix - suffix
  return differing <= (known.length >= TWO_LETTER_TYPO_LENGTH_MIN ? 2 : 1)
}

/** Returns a duration or a count, or `fallback` if the option is not set. A number from the environment is text. */
export function numberOf(name: string, value: unknown, fallback: number): number {
  if (value === undefined || value === null) return fallback
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  if (typeof number !== 'number' || !(number >= 0))
    throw invalid(`Invalid ${name}: expected a number of at least 0, but received ${describe(value)}`)
  return number
}

/** Parses an offset, which the API passes as a decimal string. */
export function offsetOf(name: string, value: unknown): number {
  const isNumeric = typeof value === 'number' || typeof value === 'bigint' || typeof value === 'string'
  if (!isNumeric || !/^-?\d+$/.test(String(value)) || !Number.isSafeInteger(Number(value)))
    throw invalid(`Invalid ${name}: expected an integer as a decimal string, but received ${describe(value)}`)
  return Number(value)
}

function describe(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value) : String(value)
}
