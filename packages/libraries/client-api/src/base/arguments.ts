/** Checks of the arguments that applications pass, which may come from untyped code. */
import { KafkaJSNonRetriableError } from '../errors/kafkajs-errors.ts'

export function invalid(message: string): KafkaJSNonRetriableError {
  return new KafkaJSNonRetriableError(message)
}

/** An environment variable that is not set arrives as an empty string, or as NaN after a conversion. */
export function isUnset(value: unknown): boolean {
  return value === undefined || value === null || value === '' || Number.isNaN(value)
}

/** Accepts the values that kafkajs reads as they are meant. kafkajs reads the texts "false" and "0" as true. */
export function flagOf(name: string, value: unknown, fallback: boolean): boolean {
  const flag = value ?? fallback
  if (!flag) return false
  if (flag === true || flag === 1 || (typeof flag === 'string' && /^(true|yes|on|1)$/i.test(flag))) return true
  // A text for `ssl` may be a private key.
  throw invalid(
    `Invalid ${name}: expected true or false, but received a ${typeof flag} that kafkajs would read as true`,
  )
}

/** Returns a duration or a count, or `fallback` if the option is not set. A number from the environment is text. */
export function numberOf(name: string, value: unknown, fallback: number): number {
  if (isUnset(value)) return fallback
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
