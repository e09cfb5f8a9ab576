/** Generates two related JSON Schemas of draft 2020-12, and values that tell such schemas apart. */
import { type Choices, relatedPair } from './related-pair.ts'

const SCALARS = [null, true, 0, 1, 2.5, 4, '', 'a', 'ab']
const MEMBERS = [null, 1, 2.5, 'a', 'ab', {}, { a: 1 }, [1]]
const NAMES = ['a', 'b', 'ab']

export const JSON_VALUES: readonly unknown[] = [
  ...SCALARS,
  [],
  {},
  ...MEMBERS.flatMap((one) => [[one], ...NAMES.map((name) => ({ [name]: one }))]),
  ...[1, 'a', null].flatMap((one) =>
    [1, 2.5, 'a', 'ab'].flatMap((two) => [
      [one, two],
      [two, one, one],
      { a: one, b: two },
      { a: two, ab: one, c: one },
    ]),
  ),
]

export function jsonSchemaPair(seed: number): [object, object] {
  return relatedPair(seed, 0.07, (pick) => ({
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $defs: { shared: subschema(pick, 'shared', 1) },
    ...keywords(pick, '', 2),
  }))
}

const LEAVES = [
  true,
  false,
  { type: 'string' },
  { type: 'integer' },
  { type: 'number' },
  { type: ['null', 'number'] },
  { const: 'a' },
  { enum: [1, 'ab'] },
  { required: ['a'] },
]

function subschema(pick: Choices, path: string, depth: number): unknown {
  return depth === 0 || pick(`${path}leaf`, [true, false]) ? pick(`${path}which`, LEAVES) : keywords(pick, path, depth)
}

function keywords(pick: Choices, path: string, depth: number): object {
  const inner = (step: string): unknown => subschema(pick, path + step, depth - 1)
  const sometimes = (keyword: string, odds: number, value: () => unknown): object =>
    pick(`${path}${keyword}?`, [...Array(odds).keys()]) === 0 ? { [keyword]: value() } : {}
  const oneOf = (keyword: string, odds: number, values: readonly unknown[]): object =>
    sometimes(keyword, odds, () => pick(path + keyword, values))
  const nested = (keyword: string, odds: number): object => sometimes(keyword, odds, () => inner(keyword))
  const rest = (keyword: string): object =>
    sometimes(keyword, 3, () => pick(`${path + keyword}!`, [false, inner(keyword)]))
  const list = (keyword: string, odds: number): object =>
    sometimes(keyword, odds, () =>
      ['0', '1', '2'].slice(pick(`${path}${keyword}#`, [0, 1, 2])).map((at) => inner(keyword + at)),
    )
  const map = (keyword: string, odds: number, keys: readonly string[]): object =>
    sometimes(keyword, odds, () =>
      Object.fromEntries(
        keys.filter((key) => pick(`${path}${keyword}${key}?`, [true, false])).map((key) => [key, inner(keyword + key)]),
      ),
    )
  const byType = {
    object: () => ({
      ...map('properties', 1, NAMES),
      ...map('patternProperties', 4, ['^a', '^b', 'b$']),
      ...map('dependentSchemas', 10, ['a']),
      ...oneOf('required', 3, [['a'], ['b'], ['a', 'b']]),
      ...oneOf('dependentRequired', 10, [{ a: ['b'] }, { b: ['a'] }]),
      ...oneOf('propertyNames', 10, [{ maxLength: 1 }, { maxLength: 2 }, { pattern: '^a' }]),
      ...oneOf('maxProperties', 10, [1, 2]),
      ...rest('additionalProperties'),
      ...rest('unevaluatedProperties'),
    }),
    array: () => ({
      ...list('prefixItems', 2),
      ...nested('contains', 3),
      ...oneOf('minContains', 3, [0, 1, 2]),
      ...oneOf('maxContains', 4, [1, 2]),
      ...oneOf('maxItems', 6, [1, 2]),
      ...oneOf('uniqueItems', 6, [true, false]),
      ...rest('items'),
      ...rest('unevaluatedItems'),
    }),
    number: () => ({
      ...oneOf('minimum', 2, [0, 1, 4]),
      ...oneOf('exclusiveMaximum', 2, [1, 4]),
      ...oneOf('multipleOf', 3, [0.5, 1, 2]),
    }),
    string: () => ({ ...oneOf('maxLength', 2, [0, 1]), ...oneOf('pattern', 2, ['a', 'b']) }),
  }
  const type = pick(`${path}type`, ['object', 'object', 'object', 'array', 'array', 'number', 'string'] as const)
  const references = path.startsWith('shared') ? [] : [{ $ref: '#/$defs/shared' }]
  return {
    ...pick(`${path}typed`, [{ type }, { type }, { type: [type, 'null'] }, {}]),
    ...pick(`${path}own`, [byType[type], byType[type], byType[type], () => ({})])(),
    ...list('allOf', 8),
    ...list('anyOf', 8),
    ...list('oneOf', 5),
    ...nested('not', 12),
    ...pick(
      `${path}if?`,
      [0, 1, 2, 3, 4, 5].map(
        (odds) => () => (odds > 0 ? {} : { if: inner('if'), ...nested('then', 1), ...nested('else', 2) }),
      ),
    )(),
    ...pick(`${path}$ref`, [...references, {}, {}, {}, {}, {}, {}]),
  }
}
