import { neededNames, schemaIn } from './schema-text.ts'

test.each([
  ['a.avsc', '{"type":"string"}', 'AVRO'],
  ['a.json', '{"type":"record","name":"A","fields":[]}', 'AVRO'],
  ['a.json', '{"type":"object"}', 'JSON'],
  ['-', '["null","int"]', 'AVRO'],
  ['-', '// A comment\nsyntax = "proto3";', 'PROTOBUF'],
  ['saved.json', '{"id":1,"schemaType":"PROTOBUF","schema":"message M {}"}', 'PROTOBUF'],
])('%s with %s is %s', (file, text, type) => {
  expect(schemaIn(Buffer.from(text), file).schemaType).toBe(type)
})

test.each(['utf8', 'utf16le'] as const)('a file in %s with a byte order mark is read', (encoding) => {
  expect(schemaIn(Buffer.from('\uFEFF"int"', encoding), 'a.avsc').schema).toBe('"int"')
})

test('a byte that is not valid UTF-8 is tolerated only in comments', () => {
  const read = (text: string): string => schemaIn(Buffer.from(text, 'latin1'), 'a.avsc').schema
  expect(read('/*\xcc*/{"doc":"K\xc3\xb6ln"} // \xf6')).toBe('/*\uFFFD*/{"doc":"Köln"} // \uFFFD')
  for (const doc of ['K\xf6ln', 'http://k\xf6ln', '/* \x80 */'])
    expect(() => read(`/*\xf6\n*/{"doc":"${doc}"}`)).toThrow('a.avsc has a byte that is not valid UTF-8 in line 2')
})

test('Avro needs the full names that it uses but does not define', () => {
  const inner = { type: 'record', name: 'other.Inner', fields: [{ name: 'a', type: { type: 'map', values: 'Money' } }] }
  const fields = [inner, ['null', 'Order', 'Customer'], 'other.Inner'].map((type) => ({ name: 'f', type }))
  const text = `/* Orders */ ${JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', doc: 'http://a', fields })}`
  expect(neededNames('AVRO', text)).toEqual(['other.Money', 'shop.Customer'])
})

test('JSON Schema needs the targets of its external references', () => {
  const properties = { default: { $ref: 'a.json#/$defs/x' }, b: { $ref: '#/b', default: { $ref: 'data' } } }
  expect(neededNames('JSON', JSON.stringify({ properties }))).toEqual(['a.json'])
})
