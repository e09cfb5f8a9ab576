import { ObjectSplitter } from './object-splitter.ts'

const OBJECTS = ['{"a":"}\\"{\\\\"}', '{}', '{"é":{"b":[{}]}}']

test('the objects are the same for every chunk size', () => {
  const stream = Buffer.from(`${OBJECTS[0]}${OBJECTS[1]}\r\n ${OBJECTS[2]}\n`)
  for (let size = 1; size <= stream.length; size++) {
    const splitter = new ObjectSplitter(20)
    const objects: Buffer[] = []
    for (let at = 0; at < stream.length; at += size) objects.push(...splitter.push(stream.subarray(at, at + size)))
    expect([objects.map(String), splitter.fault, splitter.isInsideObject]).toEqual([OBJECTS, null, false])
  }
})

test.each([
  ['{} [1] {}', 'not-an-object'],
  ['{}{"a":"12345678"}{}', 'too-large'],
  ['{}{"a":"12345678', 'too-large'],
])('%s ends after the first object', (text, fault) => {
  const splitter = new ObjectSplitter(10)
  expect([splitter.push(Buffer.from(text)).map(String), splitter.fault]).toEqual([['{}'], fault])
})
