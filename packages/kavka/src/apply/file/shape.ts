/** Building blocks that declare a YAML format once. Each reads nodes with their positions, and has a JSON Schema. */
import { isMap, isScalar, isSeq } from 'yaml'
import { similarNames } from '@kavka/kernel'
import { UsageError } from '../../usage-error.ts'
import type { Cursor } from './cursor.ts'

export type JsonSchema = Readonly<Record<string, unknown>>

export interface Shape<Value> {
  readonly schema: JsonSchema
  /** Returns undefined after it has reported a problem. */
  read(cursor: Cursor): Value | undefined
}

export type ValueOf<Of> = Of extends Shape<infer Value> ? Value : never

export interface Located {
  /** The file, line and key, such as `shop.yaml:12: topics.orders.partitions`. */
  readonly at: string
}

export type Entry<Value> = Located & { readonly name: string; readonly value: Value }

export function described<Value>(description: string, shape: Shape<Value>): Shape<Value> {
  return { ...shape, schema: { description, ...shape.schema } }
}

/** `convert` may throw a `UsageError`, which is reported at the node. */
export function converted<From, To>(shape: Shape<From>, convert: (value: From, cursor: Cursor) => To): Shape<To> {
  return {
    schema: shape.schema,
    read(cursor) {
      const problemCount = cursor.problems.length
      const value = shape.read(cursor)
      if (value === undefined || cursor.problems.length > problemCount) return undefined
      try {
        return convert(value, cursor)
      } catch (error) {
        if (!(error instanceof UsageError)) throw error
        return cursor.report(error.message.replace(/^kavka: /, ''))
      }
    },
  }
}

export function invalid(problem: string): never {
  throw new UsageError(problem)
}

/** A scalar as it was written: `no`, `1.10` and `007` are text. */
export function text(schema: JsonSchema = { type: ['string', 'number', 'boolean'] }): Shape<string> {
  return {
    schema,
    read(cursor) {
      if (cursor.isEmpty) return cursor.report('the value is missing')
      return isScalar(cursor.node) ? String(cursor.node.value) : cursor.report('expected a single value')
    },
  }
}

export function integer(minimum: number, maximum: number): Shape<number> {
  return converted(text({ type: 'integer', minimum, maximum }), (value) =>
    /^[1-9]\d*$/.test(value) && Number(value) >= minimum && Number(value) <= maximum
      ? Number(value)
      : invalid(`expected a whole number from ${minimum} to ${maximum}, not '${value}'`),
  )
}

/** Ignores letter case, hyphens and underscores, so that `DescribeConfigs` is `describe_configs`. */
export function oneOf<const Word extends string>(words: readonly Word[]): Shape<Word> {
  const plain = (word: string): string => word.replaceAll(/[-_]/g, '').toLowerCase()
  const byPlain = new Map(words.map((word) => [plain(word), word]))
  return converted(
    text({ enum: words }),
    (value) => byPlain.get(plain(value)) ?? invalid(`invalid value '${value}'${suggestion(value, words)}`),
  )
}

export const flag: Shape<boolean> = {
  ...converted(oneOf(['true', 'false']), (word) => word === 'true'),
  schema: { type: 'boolean' },
}

/** Matches a list that has lost its brackets or its line breaks. */
export const SEVERAL_VALUES = /,|\s-\s/

/** A list, or one item without brackets. */
export function list<Item>(item: Shape<Item>): Shape<readonly Item[]> {
  return {
    schema: { anyOf: [{ type: ['array', 'null'], items: item.schema }, item.schema] },
    read(cursor) {
      const { node } = cursor
      if (cursor.isEmpty) return []
      if (isScalar(node) && node.type === 'PLAIN' && SEVERAL_VALUES.test(String(node.value)))
        return cursor.report('write several values as a list, such as [a, b], or put one value in quotes')
      return (isSeq(node) ? cursor.items() : [cursor]).map((one) => item.read(one)).filter((one) => one !== undefined)
    },
  }
}

/** A mapping whose keys the user chooses. `known` lets an editor complete them. */
export function named<Value>(value: Shape<Value>, known?: JsonSchema): Shape<readonly Entry<Value>[]> {
  return {
    schema: { type: ['object', 'null'], ...(known && { properties: known }), additionalProperties: value.schema },
    read(cursor) {
      if (!cursor.isEmpty && !isMap(cursor.node)) return cursor.report('expected lines of the form "name: …"')
      return [...cursor.entries()].flatMap(([name, child]) => {
        const read = name === '' ? child.report('the name is empty') : value.read(child)
        return read === undefined ? [] : [{ name, at: child.at, value: read }]
      })
    },
  }
}

type Fields<Shapes> = { readonly [Key in keyof Shapes]?: ValueOf<Shapes[Key]> }

/** A mapping with optional, fixed keys. `aliases` maps the words of other tools to the key to suggest. */
export function fields<Shapes extends Readonly<Record<string, Shape<unknown>>>>(
  shapes: Shapes,
  aliases: Readonly<Record<string, keyof Shapes & string>> = {},
): Shape<Fields<Shapes> & Located> {
  const keys = Object.keys(shapes)
  const properties = Object.fromEntries(keys.map((key) => [key, shapes[key]!.schema]))
  return {
    schema: { type: ['object', 'null'], properties, patternProperties: { '^<<$': {} }, additionalProperties: false },
    read(cursor) {
      if (!cursor.isEmpty && !isMap(cursor.node)) return cursor.report(`expected the keys ${keys.join(', ')}`)
      const values: Record<string, unknown> = { at: cursor.at }
      for (const [key, child] of cursor.entries()) {
        if (Object.hasOwn(shapes, key)) values[key] = shapes[key]!.read(child)
        else if (Object.hasOwn(aliases, key)) child.report(`unknown key. Did you mean ${aliases[key]}?`)
        else child.report(`unknown key${suggestion(key, keys)}`)
      }
      return values as Fields<Shapes> & Located
    },
  }
}

function suggestion(word: string, known: readonly string[]): string {
  const near = similarNames(word, known)
  return near.length > 0 ? `. Did you mean ${near.join(' or ')}?` : `; expected ${known.join(', ')}`
}
