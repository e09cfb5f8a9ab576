import { BrokerError } from '@kavka/client'
import { expandUnit, UNIT_MS } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'

const UNITS = [
  ...(['d', 'h', 'm', 's'] as const).map((unit) => [unit, UNIT_MS[unit]] as const),
  ...['TiB', 'GiB', 'MiB', 'KiB'].map((unit, index) => [unit, 1024 ** (4 - index)] as const),
]

/** Converts values with units, such as `7d`, to plain numbers. Throws INVALID_CONFIG for a wrong unit. */
export function expandedSettings<Value extends string | null>(
  settings: Readonly<Record<string, Value>>,
): Record<string, Value | string> {
  const entries = Object.entries(settings).map(([key, value]): [string, Value | string] => {
    if (value === null) return [key, value]
    const expanded = expandUnit(key, value)
    if (!expanded.ok) throw new BrokerError(ErrorCode.INVALID_CONFIG, expanded.error)
    return [key, expanded.value]
  })
  return Object.fromEntries(entries)
}

/** Uses a unit only if it expands to the same value. */
export function withUnit(key: string, value: string): string {
  const number = Number(value)
  const spelling = UNITS.filter(([, size]) => number > 0 && number % size === 0)
    .map(([unit, size]) => `${number / size}${unit}`)
    .find((one) => {
      const expanded = expandUnit(key, one)
      return expanded.ok && expanded.value === value
    })
  return spelling ?? value
}
