import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Result } from '@kavka/kernel'
import * as fc from 'fast-check'
import { parseSchema } from '../parse-schema.ts'
import type { ResolvedReference, Schema } from '../schema.ts'
import { complete } from '../steps.ts'
import { protobufImports, protobufMessages } from './protobuf-schema.ts'
import { BUILT_IN_SOURCES } from './types/built-in-sources.ts'

const RUNS = { seed: 20_261_226, numRuns: 100 }
const testdata = (name: string): string => readFileSync(join(__dirname, '../../testdata/protobuf', name), 'utf8')
const recorded = JSON.parse(testdata('recorded.json')) as Record<
  string,
  { descriptor: string; payload: string; json: unknown }
>

function value<T>(result: Result<T, string>): T {
  if (!result.ok) throw new Error(result.error)
  return result.value
}
const errorOf = (result: Result<unknown, string>): string => (result.ok ? 'no error' : result.error)
const parse = (text: string, references: ResolvedReference[] = []): Schema =>
  value(parseSchema('PROTOBUF', text, references))
const proto3 = (body: string): string => `syntax = "proto3"; ${body}`
const references = [{ name: 'options.proto', schema: parse(testdata('options.proto')) }]
const order = parse(testdata('order.proto'), references)

describe.each(Object.entries(recorded))('%s.proto, compared with protoc and Python', (name, golden) => {
  const schema = parse(testdata(`${name}.proto`), references)

  test('the text, its descriptor and the canonical forms of both normalize equally', () => {
    const described = parse(golden.descriptor, references)
    const texts = [schema, described].flatMap((each) => [
      each.canonicalText,
      complete(each.normalizedTextInSteps()),
      complete(each.formattedTextInSteps('serialized')),
    ])
    for (const text of texts)
      expect(complete(parse(text, references).normalizedTextInSteps())).toBe(complete(schema.normalizedTextInSteps()))
    expect(parse(schema.canonicalText, references).canonicalText).toBe(schema.canonicalText)
    expect(described.checkReads(schema)).toEqual({ incompatibilities: [], warnings: [] })
  })

  test('the descriptor has the same bytes after the file name', () => {
    const withoutName = (base64: string): string => {
      const bytes = Buffer.from(base64, 'base64')
      return bytes.toString('latin1', 2 + bytes.readUInt8(1))
    }
    expect(withoutName(complete(schema.formattedTextInSteps('serialized')))).toBe(withoutName(golden.descriptor))
  })

  test('a payload decodes and encodes', () => {
    const payload = Buffer.from(golden.payload, 'hex')
    expect(schema.validate(payload)).toBeNull()
    expect(JSON.parse(value(schema.decode(payload)))).toEqual(golden.json)
    expect(Buffer.from(value(schema.encode(JSON.stringify(golden.json)))).toString('hex')).toBe(golden.payload)
  })
})

test("the canonical and the normalized text have Confluent's layout", () => {
  const schema = parse(`syntax='proto3'; import "confluent/meta.proto"; package a; enum E { Z = 0; } message M {
    oneof o { E e = 3; } map<string,M> m = 2; /* c */ string s = 1 [(confluent.field_meta).tags = "PII"]; message N {} }`)
  const layout = (fields: string, enumName: string): string =>
    'syntax = "proto3";\npackage a;\n\nimport "confluent/meta.proto";\n\n' +
    `message M {\n${fields}\n  oneof o {\n    ${enumName} e = 3;\n  }\n\n  message N {}\n}\nenum E {\n  Z = 0;\n}\n`
  expect(schema.canonicalText).toBe(
    layout('  map<string, M> m = 2;\n  string s = 1 [(confluent.field_meta).tags = "PII"];\n', 'E'),
  )
  expect(complete(schema.normalizedTextInSteps())).toBe(
    layout('  string s = 1 [(confluent.field_meta) = {\n    tags: "PII"\n  }];\n  map<string, .a.M> m = 2;\n', '.a.E'),
  )
})

test('every built-in file can be imported', () => {
  const text = `${Object.keys(BUILT_IN_SOURCES)
    .map((path) => `import "${path}";`)
    .join('')} import "own.proto";`
  expect(parse(`${text} message M { optional google.type.Money m = 1; }`).recordName()).toBe('M')
  expect(value(protobufImports(text))).toEqual(['own.proto'])
})

test('message indexes select nested messages', () => {
  expect([...protobufMessages(order)]).toEqual([
    ['acme.shop.Order', [0]],
    ['acme.shop.Order.Line', [0, 0]],
  ])
  expect(order.decode(Uint8Array.of(16, 2), { messageIndexes: [0, 0] })).toEqual({
    ok: true,
    value: '{"sku":"","count":2}',
  })
  expect(order.validate(new Uint8Array(0), { messageIndexes: [1] })).toContain('no message with the indexes [1]')
})

test.each([
  ['', 'empty'],
  ['message M {\n  int32 a = 1 }', 'line 2, column 15: expected ";"'],
  ['import "b.proto"; message M { optional B b = 1; }', 'unknown type B; add a reference for "b.proto"'],
  [proto3('message M { int32 a = 1; int32 b = 1; }'), 'both have number 1'],
  [proto3('message M { reserved 1 to 3; int32 a = 2; }'), 'reserved'],
  [proto3('message M { required int32 a = 1; }'), 'only proto2'],
  [proto3('message M { map<float, M> a = 1; }'), 'must be an integer'],
  [proto3('enum E { A = 1; }'), 'must be 0'],
  ['message M { optional int32 a = 1 [default = 2147483648]; }', 'not a valid int32'],
  ['message M {'.repeat(40), 'nested more than 32'],
  [`option a = ${'{a:'.repeat(40)}`, 'nested more than 32'],
  [`option a = [${'1,'.repeat(50_000)}1];`, 'more than 50000 option values'],
  [`package ${'a.'.repeat(250)}a; ${'option (o) = 1;'.repeat(4_000)}`, 'elements, and the limit is 50000'],
  [`message M { extensions ${'1,'.repeat(999)}1 [${'(o)=1,'.repeat(50)}(o)=1]; }`, 'elements, and the limit'],
  [proto3('message M { reserved 9, 2 to 7, 3; int32 a = 8; int32 b = 6; int32 c = 1; }'), 'M.b has number 6'],
  ['AAAA', 'FileDescriptorProto: invalid field tag'],
])('the invalid schema %#: is rejected', (text, reason) => {
  expect(errorOf(parseSchema('PROTOBUF', text, []))).toContain(reason)
})

test('a stored schema may break the rules that the codec does not need', () => {
  expect(parseSchema('PROTOBUF', proto3('enum E { A = 1; } enum F { A = 2; }'), [], { isStored: true }).ok).toBe(true)
})

test.each([
  ['{"lines":[{},{"count":-1}]}', 'acme.shop.Order.lines[1].count: expected a value of type uint32, found -1'],
  ['{"orderId":9223372036854775808}', 'int64'],
  ['{"e":1.5}', 'int32'],
  ['{"weight":1e39}', 'float'],
  ['{"state":"LOST"}', 'one of NEW, PAID, VOID'],
  ['{"card":"x","cash":{}}', 'only one of card and cash'],
  ['{"order_id":1,"orderId":1}', 'twice'],
  ['{"created":"2026-02-30T00:00:00Z"}', 'a Timestamp such as'],
  ['{"__proto__":1}', 'unknown field'],
])('%s is not encoded', (json, reason) => {
  expect(errorOf(order.encode(json))).toContain(reason)
})

test('payloads are bounded', () => {
  expect(order.validate(Buffer.from('1affffffff0f', 'hex'))).toContain('truncated')
  expect(order.validate(Buffer.from('0a00', 'hex'))).toContain(
    'order_id: a field of type int64 cannot have wire type 2',
  )
  expect(order.validate(Buffer.from('4a01ff', 'hex'))).toContain('not valid UTF-8')
  expect(order.validate(Buffer.from('f307'.repeat(5000), 'hex'))).toContain('nested more than 100')
  expect(parse(testdata('legacy.proto')).validate(Buffer.from('08005354', 'hex'))).toContain('required field name')
})

test('numbers and strings survive a round trip', async () => {
  const long = fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)
  const text = fc.string({ unit: fc.constantFrom('a', '"', '\0', 'ž', '\ufeff', '😀'), maxLength: 100, size: 'max' })
  const check = (id: bigint, d: bigint, weight: number, ratio: number, sku: string): void => {
    const json = `{"order_id":${id},"d":${d},"weight":"${weight}","ratio":"${ratio}","lines":[{"sku":${JSON.stringify(sku)}}]}`
    const decoded = JSON.parse(value(order.decode(value(order.encode(json))))) as Record<string, unknown>
    expect(decoded).toMatchObject({ orderId: String(id), d: String(d), lines: [{ sku }] })
    expect([Math.fround(Number(decoded['weight'])), Number(decoded['ratio'])]).toEqual([weight + 0, ratio + 0])
  }
  await fc.assert(fc.property(long, long, fc.float(), fc.double(), text, check), RUNS)
})

describe('corrupt input is rejected or stays consistent', () => {
  const mutations = (bytes: Buffer) =>
    fc
      .array(fc.tuple(fc.nat(bytes.length - 1), fc.nat(bytes.length - 1)), { minLength: 1, maxLength: 2 })
      .map((edits) => {
        const copy = Buffer.from(bytes)
        for (const [to, from] of edits) copy[to] = bytes.readUInt8(from)
        return copy
      })
  const reparses = (text: string): void => {
    const result = parseSchema('PROTOBUF', text, references)
    if (!result.ok) return
    const { canonicalText } = result.value
    expect(parse(canonicalText, references).canonicalText).toBe(canonicalText)
    parse(complete(result.value.normalizedTextInSteps()), references)
    parse(complete(result.value.formattedTextInSteps('serialized')), references)
  }

  test.each(['order', 'legacy'])('the text and descriptor of %s.proto', async (name) => {
    const descriptor = Buffer.from(recorded[name]?.descriptor ?? '', 'base64')
    const texts = fc.oneof(
      mutations(Buffer.from(testdata(`${name}.proto`))).map(String),
      mutations(descriptor).map((bytes) => bytes.toString('base64')),
    )
    await fc.assert(fc.property(texts, reparses), RUNS)
  })

  test('a payload', async () => {
    const check = (payload: Buffer): void => {
      const decoded = order.decode(payload)
      if (decoded.ok) expect([order.validate(payload), typeof JSON.parse(decoded.value)]).toEqual([null, 'object'])
    }
    await fc.assert(fc.property(mutations(Buffer.from(recorded['order']?.payload ?? '', 'hex')), check), RUNS)
  })
})

const ENTRIES = 'repeated AEntry a = 1; message AEntry { string key = 1; int32 value = 2; }'

test.each([
  ['int32 a = 1;', 'int64 b = 1; string c = 2;', []],
  ['int64 a = 1;', 'int32 a = 1;', ['warning FIELD_TYPE_NARROWED']],
  ['int32 a = 1;', 'int32 a = 2;', ['FIELD_NUMBER_CHANGED']],
  ['float a = 1;', 'double a = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
  ['map<string, int32> a = 1;', 'map<string, string> b = 1;', ['FIELD_SCALAR_KIND_CHANGED']],
  ['map<string, int32> a = 1;', '', []],
  [ENTRIES, 'map<string, int32> a = 1;', ['warning FIELD_LABEL_CHANGED']],
  ['map<string, int32> a = 1;', ENTRIES, []],
  ['map<string, string> a = 1;', ENTRIES, ['FIELD_SCALAR_KIND_CHANGED']],
  ['map<string, int32> b = 1;', ENTRIES, ['FIELD_KIND_CHANGED']],
  ['string a = 1;', 'M a = 1;', ['FIELD_KIND_CHANGED']],
  ['N a = 1; message N {}', 'M a = 1;', ['MESSAGE_REMOVED', 'FIELD_NAMED_TYPE_CHANGED']],
  ['optional int32 a = 1;', 'repeated int32 a = 1;', ['FIELD_NUMERIC_LABEL_CHANGED']],
  ['repeated string a = 1;', 'optional string a = 1;', ['warning FIELD_LABEL_CHANGED']],
  ['required int32 a = 1;', 'required int32 b = 2;', ['REQUIRED_FIELD_REMOVED', 'REQUIRED_FIELD_ADDED']],
  ['E e = 1; enum E { A = 0; B = 1; }', 'E e = 1; enum E { A = 0; B = 2; }', ['ENUM_CONST_CHANGED']],
  ['E e = 1; enum E { A = 0; B = 1; }', 'E e = 1; enum E { B = 1; A = 0; }', ['FIELD_DEFAULT_CHANGED']],
  ['E e = 1; enum E { A = 0; B = 1; }', 'E e = 1; enum E { A = 0; }', ['warning ENUM_CONST_REMOVED']],
  ['int32 a = 1;', 'oneof o { int32 a = 1; int32 b = 2; }', []],
  ['oneof o { int32 a = 1; int32 b = 2; }', 'oneof p { int32 a = 1; int32 b = 2; }', []],
  ['int32 a = 1; int32 b = 2;', 'oneof o { int32 a = 1; int32 b = 2; }', ['MULTIPLE_FIELDS_MOVED_TO_ONEOF']],
  ['int32 a = 1; oneof o { int32 b = 2; }', 'oneof o { int32 a = 1; int32 b = 2; }', ['FIELD_MOVED_TO_EXISTING_ONEOF']],
  ['oneof o { int32 a = 1; int32 b = 2; }', 'oneof o { int32 a = 1; }', ['ONEOF_FIELD_REMOVED']],
  ['oneof o { int32 a = 1; int32 b = 2; }', 'oneof p { int32 a = 1; }', ['ONEOF_FIELD_REMOVED']],
  ['oneof o { int32 a = 1; int32 b = 2; }', 'int32 b = 2; oneof o { int32 a = 1; }', []],
  ['repeated int32 a = 1 [packed = true];', 'int32 a = 1;', ['FIELD_NUMERIC_LABEL_CHANGED']],
  ['optional string a = 1;', 'required string a = 1;', ['REQUIRED_FIELD_ADDED']],
])('a writer with {%s} and a reader with {%s}', (writer, reader, rules) => {
  const { incompatibilities, warnings } = parse(`message M {${reader}}`).checkReads(parse(`message M {${writer}}`))
  expect([...incompatibilities.map(({ rule }) => rule), ...warnings.map(({ rule }) => `warning ${rule}`)]).toEqual(
    rules,
  )
})

test('an imported message may move to another package, and its fields are still compared', () => {
  const using = (name: string, type: string): Schema =>
    parse(`import "a.proto"; message M { optional ${name}.A a = 1; }`, [
      { name: 'a.proto', schema: parse(`package ${name}; message A { optional ${type} n = 1; }`) },
    ])
  const rules = ['int64', 'string'].map((type) => using('y', type).checkReads(using('x', 'int64')).incompatibilities)
  expect(rules).toMatchObject([[], [{ rule: 'FIELD_SCALAR_KIND_CHANGED' }]])
})

test('a changed package, and a change in a referenced message, are incompatible', () => {
  expect(parse('package b;').checkReads(parse('package a;')).incompatibilities).toMatchObject([
    { rule: 'PACKAGE_CHANGED' },
  ])
  const changed = [{ name: 'options.proto', schema: parse(testdata('options.proto').replace('sint64', 'double')) }]
  expect(parse(testdata('order.proto'), changed).checkReads(order).incompatibilities).toMatchObject([
    { path: 'acme.opt.Money.cents', message: 'The field is sint64 in the writer, but double in the reader.' },
  ])
})
