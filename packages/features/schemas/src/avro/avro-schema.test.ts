import { parseSchema } from '../parse-schema.ts'
import type { ResolvedReference, Schema } from '../schema.ts'
import { complete } from '../steps.ts'

function avro(schema: unknown, ...references: Schema[]): Schema {
  const parsed = parseSchema('AVRO', JSON.stringify(schema), references.map(reference))
  if (!parsed.ok) throw new Error(parsed.error)
  return parsed.value
}

const reference = (schema: Schema): ResolvedReference => ({ name: schema.recordName() ?? '', schema })
const record = (fields: object[], name = 'R'): object => ({ type: 'record', name, fields })
const field = (type: unknown, more = {}): object => record([{ name: 'a', type, ...more }])
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')

function encoded(schema: Schema, json: string, unions: 'plain' | 'wrapped' = 'plain'): string {
  const result = schema.encode(json, { unions })
  return result.ok ? Buffer.from(result.value).toString('hex') : result.error
}

describe('Avro text', () => {
  test('the canonical text orders attributes, splits the namespace off and keeps properties', () => {
    const text = `{ /* comment */ "z": 1.50, "aliases": ["b.Old", "a.Older"], "name": "a.R", "type": "record", "fields": [
      { "x": 1e10, "default": 9223372036854775807, "type": {"type": "long"}, "name": "n", "order": "ascending" },
      { "name": "e", "type": {"symbols": ["A"], "namespace": "a", "name": "E", "type": "enum"} },
      { "name": "f", "type": "a.E", "doc": "d" }], "2": 0 }`
    expect(parseSchema('AVRO', text)).toMatchObject({
      value: {
        canonicalText:
          '{"type":"record","name":"R","namespace":"a","fields":[' +
          '{"name":"n","type":"long","default":9223372036854775807,"x":1.0E10},' +
          '{"name":"e","type":{"type":"enum","name":"E","symbols":["A"]}},{"name":"f","type":"E","doc":"d"}],' +
          '"z":1.5,"2":0,"aliases":["b.Old","Older"]}',
      },
    })
  })

  test('the normalized text sorts properties and aliases, but not fields', () => {
    const [a, b] = [
      { p: 1, q: 2, aliases: ['x', 'y'] },
      { q: 2, p: 1, aliases: ['y', 'x'] },
    ].map((more) => avro(field('int', more))) as [Schema, Schema]
    expect(a.canonicalText).not.toBe(b.canonicalText)
    expect(complete(a.normalizedTextInSteps())).toBe(complete(b.normalizedTextInSteps()))
  })

  test('referenced types stay names until the text is resolved', () => {
    const id = avro({ type: 'fixed', name: 'x.Id', size: 1 })
    const user = avro(record([{ name: 'id', type: 'Id' }], 'x.User'), id)
    const event = avro(['x.User', 'x.Id'], user)
    expect(event.canonicalText).toBe('["x.User","x.Id"]')
    expect(avro(JSON.parse(complete(event.formattedTextInSteps('resolved')))).decode(hex('00 41'))).toMatchObject({
      value: '{"id":"A"}',
    })
    expect([user.recordName(), event.recordName()]).toEqual(['x.User', null])
  })

  test.each([
    [field('Missing'), 'at R.a: the type "Missing" is not defined'],
    [field('int', { default: 2 ** 31 }), 'at R.a: the default (2147483648) is not a valid int'],
    [field('string', { default: null }), 'use a union with "null"'],
    [field('R', { default: {} }), 'recursive or too complex'],
    [field(record([])), 'defined twice'],
    [record([{ name: 'a-b', type: 'int' }]), 'the name "a-b" must start'],
    [['int', 'int'], 'contains int twice'],
    [{ type: 'enum', name: 'E', symbols: ['A'], default: 'B' }, 'not one of the symbols'],
    [JSON.parse('['.repeat(300) + ']'.repeat(300)), 'nesting exceeds 256'],
    [{ type: 'int', doc: 'x'.repeat(2 ** 20) }, 'the limit is 1048576'],
  ])('rejects invalid schema %#', (schema, reason) => expect(() => avro(schema)).toThrow(reason))

  test('a stored schema may have a default that a new schema may not have', () => {
    expect(parseSchema('AVRO', JSON.stringify(field('int', { default: null })), [], { isStored: true }).ok).toBe(true)
  })

  test('a chain of references is limited', () => {
    let schema = avro('int')
    for (let length = 0; length < 50; length++) schema = avro('int', schema)
    expect(() => avro('int', schema)).toThrow('longer than 50')
  })
})

describe('Avro compatibility', () => {
  const decimal = (precision: number, scale: number): object => ({
    type: 'bytes',
    logicalType: 'decimal',
    precision,
    scale,
  })
  const time = (unit: string): object => ['null', { type: 'long', logicalType: `timestamp-${unit}` }]
  const symbols = (list: string[], more = {}): object => ({ type: 'enum', name: 'E', symbols: list, ...more })

  test.each([
    [record([]), field(['null', 'int']), 'READER_FIELD_MISSING_DEFAULT_VALUE R.a', '"default": null'],
    [
      field({ type: 'array', items: 'long' }),
      field({ type: 'array', items: 'int' }),
      'TYPE_MISMATCH R.a[]',
      'long, float',
    ],
    [field(['null', 'int']), field(['int']), 'MISSING_UNION_BRANCH R.a', 'Include null'],
    [
      field(['null', record([], 'S')]),
      field(['null', record([{ name: 'b', type: 'int' }], 'S')]),
      'READER_FIELD_MISSING_DEFAULT_VALUE R.a.b',
      'aliases',
    ],
    [
      record(['a', 'b'].map((name) => ({ name, type: 'int' }))),
      field('int', { aliases: ['b'] }),
      'AMBIGUOUS_FIELD_ALIAS R.a',
      'alias b',
    ],
    [field(decimal(9, 2)), field(decimal(9, 4)), 'DECIMAL_SCALE_CHANGED R.a', 'new field'],
    [field(decimal(9, 2)), field(['null', decimal(9, 0)]), 'DECIMAL_SCALE_CHANGED R.a', 'new field'],
    [field(decimal(9, 2)), field('bytes'), 'LOGICAL_TYPE_CHANGED R.a', 'new field'],
    [field(time('millis')), field(time('micros')), 'LOGICAL_TYPE_CHANGED R.a', 'new field'],
    [symbols(['A', 'B']), symbols(['A']), 'MISSING_ENUM_SYMBOLS E', '"default"'],
    [record([], 'x.Old'), record([], 'x.New'), 'NAME_MISMATCH New', '"aliases": ["x.Old"]'],
  ])('explains incompatibility %#', (writer, reader, finding, remedy) => {
    const { incompatibilities } = avro(reader).checkReads(avro(writer))
    expect(incompatibilities.map(({ rule, path }) => `${rule} ${path}`)).toEqual([finding])
    expect(incompatibilities[0]?.remedy).toContain(remedy)
  })

  test.each([
    [field(decimal(9, 2)), field(decimal(5, 2)), ['DECIMAL_PRECISION_NARROWED']],
    [field(decimal(9, 2)), field(decimal(12, 2)), []],
    [field('long'), field(time('millis')), []],
    [field({ type: 'string', logicalType: 'char' }), field({ type: 'string', logicalType: 'varchar' }), []],
    [field('long'), field('double'), ['PRECISION_LOST']],
    [field('long'), field(['double', 'long']), []],
    [symbols(['A', 'B']), symbols(['A'], { default: 'A' }), ['ENUM_SYMBOLS_READ_AS_DEFAULT']],
    [field('int'), field('int', { name: 'b', default: 0 }), ['FIELD_RENAMED_WITHOUT_ALIAS']],
    [field('int'), field('int', { name: 'b', aliases: ['a'] }), []],
  ])('accepts change %# with its warnings', (writer, reader, rules) => {
    const { incompatibilities, warnings } = avro(reader).checkReads(avro(writer))
    expect([incompatibilities, warnings.map(({ rule }) => rule)]).toEqual([[], rules])
  })

  test('a check that exceeds its limit is incompatible', () => {
    const wide = avro(Array.from({ length: 1100 }, (_, index) => record([], `R${index}`)))
    expect(wide.checkReads(wide).incompatibilities).toMatchObject([{ rule: 'SCHEMA_TOO_COMPLEX' }])
  })
})

describe('Avro payloads', () => {
  test.each([
    ['long', '9223372036854775807', 'feffffffffffffffff01'],
    ['long', '-9223372036854775808', 'ffffffffffffffffff01'],
    ['long', '9007199254740993', '8280808080808020'],
    ['int', '-2147483648', 'ffffffff0f'],
    ['float', '0.1', 'cdcccc3d'],
    ['double', '"-Infinity"', '000000000000f0ff'],
    ['string', '"é"', '04c3a9'],
    ['bytes', '"ÿ"', 'ff'],
    [field('bytes'), '{"a":"ÿ"}', '02ff'],
    [{ type: 'map', values: 'boolean' }, '{"2":true,"1":false}', '0402320102310000'],
    [['double', 'long'], '1', '0202'],
  ])('%j encodes and decodes %s exactly', (type, json, bytes) => {
    expect(encoded(avro(type), json)).toBe(bytes)
    expect(avro(type).decode(hex(bytes))).toEqual({ ok: true, value: json })
  })

  test('unions are plain or wrapped, and defaults fill missing fields', () => {
    const schema = avro(field(['null', 'string'], { default: null }))
    expect(['{}', '{"a":"x"}', '{"a":{"string":"x"}}'].map((json) => encoded(schema, json))).toEqual([
      '00',
      '020278',
      '020278',
    ])
    expect(encoded(schema, '{"a":"x"}', 'wrapped')).toContain('at R.a: expected {"<branch>": value}')
    expect(encoded(schema, '{"b":1}')).toContain('R has no field "b"')
    expect(schema.decode(hex('020278'), { unions: 'wrapped' })).toMatchObject({ value: '{"a":{"string":"x"}}' })
  })

  test.each([
    [{ type: 'array', items: 'null' }, 'feffffffffffffffff01 00', 'more than 1024 values'],
    [field(['null', 'R']), '02'.repeat(300) + '00', 'nesting exceeds 256'],
    [field('R'), '', 'nesting exceeds 256'],
    [field('string'), 'feffffff0f 41', 'at R.a (byte 5): the payload ends'],
    ['string', '01', 'negative'],
    ['string', '02ff', 'not valid UTF-8'],
    ['int', '8080808010', 'does not fit in an int'],
    ['long', 'ff'.repeat(11), 'exceeds 64 bits'],
    ['int', '0000', '1 bytes follow'],
    [{ type: 'array', items: 'int' }, '01 04 02 00', 'declares 2 bytes but holds 1'],
  ])('rejects payload %#', (type, bytes, reason) => expect(avro(type).validate(hex(bytes))).toContain(reason))

  test('encoding bounds the search through nested unions', () => {
    const next = { name: 'a', type: ['A', 'B'] }
    const schema = avro([record([next], 'A'), record([next], 'B')])
    expect(encoded(schema, `${'{"a":'.repeat(60)}1${'}'.repeat(60)}`)).toContain('too many steps')
  })
})
