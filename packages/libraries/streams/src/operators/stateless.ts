import type { Operator } from './operator.ts'
import { userIterable, userPair, userResult } from './user-result.ts'

/** A user's function. The public interfaces check its types. */
export type Callback = (first?: unknown, second?: unknown, third?: unknown) => unknown

export const passThrough: Operator = (_, forward) => forward

function filter(predicate: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => {
    if (userResult(predicate(key, value))) forward(key, value, timestamp)
  }
}

function map(mapper: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => {
    const pair = userPair(mapper(key, value))
    forward(pair[0] ?? null, pair[1] ?? null, timestamp)
  }
}

export function mapValues(mapper: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => forward(key, userResult(mapper(value, key)), timestamp)
}

function selectKey(mapper: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => forward(userResult(mapper(key, value)), value, timestamp)
}

function flatMap(mapper: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => {
    for (const result of userIterable(mapper(key, value))) {
      const pair = userPair(result)
      forward(pair[0] ?? null, pair[1] ?? null, timestamp)
    }
  }
}

function flatMapValues(mapper: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => {
    for (const result of userIterable(mapper(value, key))) forward(key, userResult(result), timestamp)
  }
}

function peek(action: Callback): Operator {
  return (_, forward) => (key, value, timestamp) => {
    userResult(action(key, value))
    forward(key, value, timestamp)
  }
}

/** The operators that take one callback, by their name in the DSL. */
export const SIMPLE_OPERATORS = { filter, map, mapValues, selectKey, flatMap, flatMapValues, peek }

/** Passes the index of the first matching predicate, or their count, to the `branch` operators after it. */
export function split(predicates: readonly Callback[]): Operator {
  return (_, forward) => (key, value, timestamp) => {
    let index = 0
    for (const predicate of predicates) {
      if (userResult(predicate(key, value))) break
      index++
    }
    forward(key, value, timestamp, index)
  }
}

export function branch(index: number): Operator {
  return (_, forward) => (key, value, timestamp, chosen) => {
    if (chosen === index) forward(key, value, timestamp)
  }
}

export const dropNullKeys: Operator = (context, forward) => (key, value, timestamp) => {
  if (key === null) context.dropped('null-key')
  else forward(key, value, timestamp)
}
