import { seededRandom, type Random } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import { parseSchema } from '../parse-schema.ts'
import type { Schema } from '../schema.ts'
import { complete } from '../steps.ts'
import { jsonSchemaPair } from '../testing/index.ts'

const DRAFT_4 = { $schema: 'http://json-schema.org/draft-04/schema#' }
const DRAFT_2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const string = { type: 'string' }
const integer = { type: 'integer' }
const open = (properties: object, more = {}): object => ({ type: 'object', properties, ...more })
const closed = (properties: object, more = {}): object => open(properties, { additionalProperties: false, ...more })

/** A string is taken as the schema's text. */
function json(schema: unknown, references: Record<string, Schema> = {}): Schema {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  const parsed = parseSchema(
    'JSON',
    text,
    Object.entries(references).map(([name, schema]) => ({ name, schema })),
  )
  if (!parsed.ok) throw new Error(parsed.error)
  return parsed.value
}

const check = (schema: Schema, value: string): string | null => schema.validate(Buffer.from(value))

describe('JSON Schema text', () => {
  test('the canonical text keeps the order of keys, and the normalized text sorts them', () => {
    const schema = json('{ "title": "T", "2": 1.50, "1": 1e-05, "maximum": 9007199254740993, "a": 1e3 }')
    expect(schema.canonicalText).toBe('{"title":"T","2":1.50,"1":0.00001,"maximum":9007199254740993,"a":1E+3}')
    expect(complete(schema.normalizedTextInSteps())).toBe(
      '{"1":0.00001,"2":1.50,"a":1E+3,"maximum":9007199254740993,"title":"T"}',
    )
    expect(schema.recordName()).toBe('T')
  })

  test.each([
    ['{"a":\n 01}', 'line 2, column 3'],
    [open({ a: { type: 'text' } }), 'at #/properties/a: "type" must be one or more of'],
    [{ $ref: 'https://schemas.example/a.json' }, 'Remote schemas are not fetched'],
    [{ $ref: '#/definitions/missing' }, 'cannot resolve $ref'],
    [{ pattern: '(' }, 'not a valid regular expression'],
    [{ pattern: 'a{1000}'.repeat(600) }, 'patterns expand to more than'],
    [{ pattern: `(?i)${'[a-\\x{10FFFF}]'.repeat(200)}` }, 'patterns expand to more than'],
    [{ pattern: 'a{1000}'.repeat(11) }, 'the pattern expands to more than 10000'],
    [{ multipleOf: 0 }, 'greater than 0'],
    ['5', 'expected an object or a boolean'],
  ])('rejects invalid schema %#', (schema, reason) => expect(() => json(schema)).toThrow(reason))

  test('a stored schema with a remote $ref loads, and rejects the values that need it', () => {
    const parsed = parseSchema('JSON', JSON.stringify(open({ a: { $ref: 'https://schemas.example/a' } })), [], {
      isStored: true,
    })
    expect(parsed.ok && [check(parsed.value, '{}'), check(parsed.value, '{"a":1}')]).toEqual([
      null,
      expect.stringContaining('unresolved $ref'),
    ])
  })

  test('$ref finds references by name, relative to $id and through other references', () => {
    const id = json({ definitions: { id: integer } })
    const user = json(open({ id: { $ref: 'id.json#/definitions/id' } }), { 'id.json': id })
    const order = json(open({ user: { $ref: 'user.json' } }, { $id: 'https://shop.example/order.json' }), {
      'https://shop.example/user.json': user,
    })
    expect(check(order, '{"user":{"id":1}}')).toBeNull()
    expect(check(order, '{"user":{"id":"1"}}')).toContain('at #/user/id: expected integer, found string')
  })
})

describe('JSON Schema validation', () => {
  const tree = {
    ...DRAFT_2020,
    $id: 'strict',
    $dynamicAnchor: 'n',
    $ref: 'tree',
    unevaluatedProperties: false,
    $defs: { tree: { $id: 'tree', $dynamicAnchor: 'n', properties: { next: { $dynamicRef: '#n' } } } },
  }

  test.each([
    ['{"maximum":9007199254740992}', '9007199254740992', '9007199254740993'],
    [{ multipleOf: 0.01 }, '19.99', '19.991'],
    [integer, '1.0', '1.5'],
    [{ ...DRAFT_4, ...integer }, '1', '1.0'],
    [{ ...DRAFT_4, minimum: 1, exclusiveMinimum: true }, '2', '1'],
    [{ maxLength: 1 }, '"😀"', '"ab"'],
    [{ enum: [{ a: 1, b: 2 }] }, '{"b":2.0,"a":1}', '{"a":1}'],
    [{ uniqueItems: true }, '[1,"1"]', '[1,1.0]'],
    [{ items: [string], additionalItems: false }, '["a"]', '["a",1]'],
    [{ ...DRAFT_2020, prefixItems: [string], contains: integer, unevaluatedItems: false }, '["a",1]', '["a",1,null]'],
    [{ oneOf: [integer, { minimum: 5 }] }, '1', '6'],
    [{ if: integer, else: string }, '1', 'null'],
    [{ dependencies: { a: ['b'] } }, '{"b":1}', '{"a":1}'],
    [closed({}, { patternProperties: { '^x': integer } }), '{"x1":1}', '{"__proto__":1}'],
    [tree, '{"next":{}}', '{"next":{"other":1}}'],
    [{ pattern: '^(a+)+$' }, '"aa"', `"${'a'.repeat(5000)}!"`],
    [{ pattern: '^(?=.*\\d)(?!.*\\s)[\\u0020-z]{3,}$' }, '"ab1"', '"a 1"'],
  ])('keywords %#', (schema, valid, invalid) => {
    expect(check(json(schema), valid)).toBeNull()
    expect(check(json(schema), invalid)).toContain('does not match the JSON Schema')
  })

  test('a pattern that RE2 cannot match rejects nothing, even under not and oneOf', () => {
    const backreference = { pattern: '(a)\\1(?!b)' }
    for (const schema of [backreference, { not: backreference }, { oneOf: [backreference, string] }]) {
      expect(check(json(schema), '"x"')).toBeNull()
    }
    expect(check(json({ ...backreference, minLength: 2 }), '"x"')).toContain('at least 2 characters')
  })

  test('evaluation is bounded', () => {
    const twice = (index: number): object => ({ allOf: [0, 1].map(() => ({ $ref: `#/$defs/${index + 1}` })) })
    const $defs = [...Array.from({ length: 50 }, (_, index) => twice(index)), true]
    expect(check(json({ $defs, $ref: '#/$defs/0' }), '1')).toContain('exceeds 20100 steps')
    expect(check(json({ $ref: '#' }), '1')).toContain('nested subschemas')
    expect(check(json(true), `[${'true,'.repeat(1_000_000)}1]`)).toContain('more than 1000000 values')
    expect(check(json(true), '['.repeat(300))).toContain('nesting exceeds 256')
  })

  test('encoding validates, and both directions keep the digits of numbers', () => {
    const schema = json(open({ id: integer }))
    expect(schema.encode('{ "id": 9007199254740993 }')).toEqual({
      ok: true,
      value: Buffer.from('{"id":9007199254740993}'),
    })
    expect(schema.encode('{"id":"1"}').ok).toBe(false)
    expect(schema.decode(Buffer.from('{"id":\n9007199254740993}'))).toEqual({
      ok: true,
      value: '{"id":9007199254740993}',
    })
  })
})

describe('JSON Schema compatibility', () => {
  const rules = (writer: unknown, reader: unknown, isLenient = false): string =>
    json(reader)
      .checkReads(json(writer), { isLenient })
      .incompatibilities.map(({ rule }) => rule)
      .join()
  test('a content keyword may be added, but not changed', () => {
    const base64 = { ...string, contentEncoding: 'base64' }
    expect(rules(string, base64)).toBe('')
    expect(rules(base64, { ...base64, contentMediaType: 'image/png' })).toBe('')
    expect(rules(base64, { ...string, contentEncoding: 'base16' })).toBe('CONTENT_KEYWORD_CHANGED')
  })

  const list = (value: object): object => closed({ value, next: { $ref: '#' } })

  test.each([
    [integer, { type: 'number' }, 'TYPE_NARROWED'],
    [{ ...integer, maximum: 5 }, { ...integer, maximum: 6 }, 'MAXIMUM_DECREASED'],
    [{ ...integer, multipleOf: 4 }, { ...integer, multipleOf: 2 }, 'MULTIPLE_OF_EXPANDED'],
    [{ ...string, minLength: 1 }, string, 'MIN_LENGTH_ADDED'],
    [{ ...string, pattern: 'a' }, string, 'PATTERN_ADDED'],
    [{ type: 'array', uniqueItems: true }, { type: 'array' }, 'UNIQUE_ITEMS_ADDED'],
    [{ enum: [1] }, { enum: [1, 2] }, 'ENUM_ARRAY_NARROWED'],
    [{ ...string, enum: ['a'] }, string, 'TYPE_CHANGED'],
    [string, { type: ['null', 'string'] }, 'TYPE_CHANGED'],
    [{ oneOf: [string] }, { oneOf: [integer, string] }, 'SUM_TYPE_NARROWED'],
    [{ allOf: [string, { maxLength: 1 }] }, { allOf: [string] }, 'PRODUCT_TYPE_EXTENDED'],
    [{ not: { type: 'number' } }, { not: integer }, 'NOT_TYPE_EXTENDED'],
    [open({ a: string }, { required: ['a'] }), open({ a: string }), 'REQUIRED_ATTRIBUTE_ADDED'],
    [closed({}), closed({ a: string }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [closed({}), open({}), 'ADDITIONAL_PROPERTIES_REMOVED'],
    [open({ a: string }), open({}), 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL'],
    [
      open({ a: integer }, { additionalProperties: { type: 'number' } }),
      open({}, { additionalProperties: { type: 'number' } }),
      'PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL',
    ],
    [{ items: [string, string] }, { items: [string] }, 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'],
    [list(integer), list({ type: 'number' }), 'TYPE_NARROWED'],
  ])('change %# passes, and its reverse fails', (narrow, wide, rule) => {
    expect([rules(narrow, wide), rules(wide, narrow)]).toEqual(['', rule])
  })

  test('a required property needs a default, and {} may be added to an open object', () => {
    const required = { required: ['a'] }
    expect(rules(closed({}), closed({ a: { ...string, default: '' } }, required))).toBe('')
    expect(rules(closed({}), closed({ a: string }, required))).toBe('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL')
    expect(rules(open({}), open({ a: { description: 'anything' } }))).toBe('')
  })

  test('LENIENT lets optional properties come and go, and nothing else', () => {
    expect(rules(open({}), open({ a: string }), true)).toBe('')
    expect(rules(closed({ a: string }), closed({}), true)).toBe('')
    expect(rules(open({}), open({ a: string }, { required: ['a'] }), true)).toBe('REQUIRED_ATTRIBUTE_ADDED')
    expect(rules(open({ a: string }), open({ a: integer }), true)).toBe('TYPE_CHANGED')
  })

  test('a finding inside an alternative names its property', () => {
    const [writer, reader] = [string, integer].map((id) => json({ oneOf: [{ type: 'null' }, open({ id })] })) as [
      Schema,
      Schema,
    ]
    expect(reader.checkReads(writer).incompatibilities[0]).toMatchObject({
      rule: 'TYPE_CHANGED',
      path: '#/oneOf/1/properties/id',
    })
  })

  const sealed = (properties: object, more = {}): object => open(properties, { unevaluatedProperties: false, ...more })
  const extending = (properties: object): object => sealed(properties, { allOf: [open({ base: string })] })
  const conditional = (then: object): object => JSON.parse(`{"if":{"required":["a"]},"then":${JSON.stringify(then)}}`)
  const tagged = (kind: string): object => open({ kind: { const: kind } }, { required: ['kind'] })
  const array = { type: 'array' }

  test.each([
    [sealed({}), sealed({ a: string }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [extending({}), extending({ a: string }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [sealed({}), open({}), 'ADDITIONAL_PROPERTIES_REMOVED'],
    [
      { ...array, unevaluatedItems: false },
      { ...array, prefixItems: [string], unevaluatedItems: false },
      'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL',
    ],
    [open({}, conditional({ required: ['b'] })), open({}), 'UNCHECKED_KEYWORD_CHANGED'],
    [conditional({ minProperties: 2 }), conditional({ minProperties: 1 }), 'UNCHECKED_KEYWORD_CHANGED'],
    [{ contains: string, minContains: 2 }, { contains: string }, 'MIN_CONTAINS_INCREASED'],
    [{ contains: string, maxContains: 2 }, { contains: string, maxContains: 3 }, 'MAX_CONTAINS_DECREASED'],
    [{ propertyNames: { maxLength: 1 } }, { propertyNames: { maxLength: 2 } }, 'UNCHECKED_KEYWORD_CHANGED'],
    [{ patternProperties: { a: integer } }, { patternProperties: { a: { type: 'number' } } }, 'TYPE_NARROWED'],
    [closed({}), closed({}, { patternProperties: { a: string } }), 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL'],
    [{ ...string, format: 'uuid' }, string, 'UNCHECKED_KEYWORD_CHANGED'],
    [open({}), { properties: {} }, 'TYPE_NARROWED'],
    [{ oneOf: [tagged('a')] }, { oneOf: [tagged('a'), tagged('b')] }, 'SUM_TYPE_NARROWED'],
  ])('in draft 2020-12, change %# passes, and its reverse fails', (narrow, wide, rule) => {
    const [one, other] = [narrow, wide].map((schema) => ({ ...DRAFT_2020, ...schema }))
    expect([rules(one, other), rules(other, one)]).toEqual(['', rule])
  })

  test('a branch of oneOf must not match the values of another', () => {
    const [a, b] = ['a', 'b'].map((name) => open({ [name]: string }, { required: [name] }))
    expect(rules({ oneOf: [a] }, { oneOf: [a, b] })).toBe('ONE_OF_BRANCHES_OVERLAP')
    expect(rules({ oneOf: [a] }, { oneOf: [a, b] }, true)).toBe('')
    expect(rules({ oneOf: [a, b] }, { oneOf: [b, a, { type: 'null' }] })).toBe('')
  })

  test('without $schema, a change must also pass with the keywords of later drafts', () => {
    expect(rules(sealed({ a: string }), sealed({}))).toBe('PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL')
  })

  test('a schema with a dynamic reference may change only its annotations', () => {
    const tree = (more: object): object => ({
      ...DRAFT_2020,
      ...more,
      $dynamicAnchor: 'n',
      $ref: 'tree',
      $defs: { tree: { $id: 'tree', $dynamicAnchor: 'n', items: { $dynamicRef: '#n' } } },
    })
    expect([rules(tree({}), tree({ title: 'T' })), rules(tree({}), tree({ maxItems: 1 }))]).toEqual([
      '',
      'UNCHECKED_KEYWORD_CHANGED',
    ])
  })
})

describe('generated JSON Schemas', () => {
  const pick = <T>(random: Random, choices: readonly T[]): T => choices[random.below(choices.length)] as T

  test('mutated text is invalid JSON exactly if JSON.parse says so, and never throws', () => {
    for (const seed of chosenSeeds(400)) {
      const random = seededRandom(seed)
      const original = JSON.stringify(jsonSchemaPair(seed)[0])
      const at = random.below(original.length)
      const text =
        original.slice(0, at) +
        pick(random, ['', '"', '\\', '0', '-', 'e', '.', ',', ']', '{', ' ', '\n']) +
        original.slice(at + random.below(3))
      const parsed = parseSchema('JSON', text)
      let isJson = true
      try {
        JSON.parse(text)
      } catch {
        isJson = false
      }
      expect([text, parsed.ok || !parsed.error.startsWith('Invalid JSON at')]).toEqual([text, isJson])
      if (parsed.ok) expect(JSON.parse(parsed.value.canonicalText)).toEqual(JSON.parse(text))
    }
  })
})
