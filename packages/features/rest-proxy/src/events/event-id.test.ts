import { eventIdOf, offsetsIn } from './event-id.ts'

test('an ID applies only to the topic that it came from', () => {
  const id = eventIdOf('abcdefghij', [12, undefined, 7])
  expect(offsetsIn(id, 'abcdefghij')).toEqual([12, undefined, 7])
  expect(offsetsIn(id, 'recreated0')).toEqual([])
})

test.each(['12', 'abcdefgh', 'abcdefgh:-1', 'abcdefgh:1:2', ':1'])('%s is rejected', (id) => {
  expect(() => offsetsIn(id, 'abcdefghij')).toThrow('Last-Event-ID')
})
