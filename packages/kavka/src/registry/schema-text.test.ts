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

test('Windows-1252 is read, and another code page is tolerated only in comments', () => {
  const read = (text: string): string => schemaIn(Buffer.from(text, 'latin1'), 'a.avsc').schema
  const [cyrillic, utf8] = ['\xcc\xee\xf1\xea\xe2\xe0', 'K\xc3\xb6ln']
  expect(read('{"doc":"Gr\xf6\xdfe: 5 \x80"}')).toBe('{"doc":"Größe: 5 €"}')
  expect(read(`/*${cyrillic}*/{"doc":"${utf8}"}`)).toBe('/*      */{"doc":"Köln"}')
  for (const doc of [cyrillic, `${utf8} K\xf6ln`])
    expect(() => read(`{\n"doc":"${doc}"}`)).toThrow('a.avsc is neither UTF-8 nor Windows-1252 (see line 2)')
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
