import { inspect } from 'node:util'

import { topicNameProblem } from '@kavka/protocol'

import type { Callback } from '../operators/stateless.ts'
import { TopologyError } from '../types/errors.ts'
import type { Serde } from '../types/serde.ts'

/** JavaScript callers have no type checker, so every operator checks its arguments. */
export function invalid(operator: string, argument: string, expected: string, actual: unknown): TopologyError {
  return new TopologyError(`${operator}(): ${argument} must be ${expected}, not ${inspect(actual, { depth: 0 })}`)
}

export function optionsOf<Name extends string>(
  operator: string,
  options: unknown,
  names: readonly Name[],
): Partial<Record<Name, unknown>> {
  if (options === undefined) return {}
  if (typeof options !== 'object' || options === null) throw invalid(operator, 'options', 'an object', options)
  const unknown = Object.keys(options).find((name) => !names.includes(name as Name))
  if (unknown === undefined) return options
  throw new TopologyError(`${operator}(): unknown option ${unknown}; the options are ${names.join(', ')}`)
}

export function callbackOf(operator: string, argument: string, callback: unknown): Callback {
  if (typeof callback !== 'function') throw invalid(operator, argument, 'a function', callback)
  if (!callback.constructor.name.startsWith('Async')) return callback as Callback
  throw new TopologyError(`${operator}(): ${argument} must be synchronous; use mapValuesAsync() for asynchronous calls`)
}

/** Checks the name of a topic, or a name that becomes part of one. */
export function nameOf(operator: string, argument: string, name: unknown): string {
  if (typeof name !== 'string') throw invalid(operator, argument, 'a name', name)
  const problem = topicNameProblem(name)
  if (problem === null) return name
  throw new TopologyError(`${operator}(): ${argument} must be valid in a topic name. ${problem}`)
}

export function integerOf(operator: string, argument: string, value: unknown, min: number): number {
  if (Number.isSafeInteger(value) && (value as number) >= min) return value as number
  throw invalid(operator, argument, `an integer of at least ${min}`, value)
}

export function serdeOf(operator: string, option: string, serde: unknown): Serde<unknown> {
  if (serde === undefined) {
    throw new TopologyError(`${operator}(): no serde is given or inherited for the ${option}; set the ${option} option`)
  }
  const { serialize, deserialize } = Object(serde) as Partial<Record<keyof Serde<unknown>, unknown>>
  if (typeof serialize === 'function' && typeof deserialize === 'function') return serde as Serde<unknown>
  throw invalid(operator, `option ${option}`, 'a serde with serialize and deserialize', serde)
}
