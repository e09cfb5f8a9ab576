import { BrokerError } from '@kavka/client'
import { expandUnit } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'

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
