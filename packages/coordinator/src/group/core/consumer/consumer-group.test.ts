import { ConsumerGroup } from './consumer-group.ts'

test('a group subscribes to a topic while any regex matches it, including after a rollback', () => {
  const group = new ConsumerGroup('g')
  const matched = (regex: string, ...topics: string[]) =>
    group.put({ kind: 'regex', regularExpression: regex, value: { topics, metadataOffset: 0, matchedAtMs: 0 } })
  const isRead = () => ['ta', 'tb'].filter((topic) => group.isReading(topic))
  matched('t.*', 'ta', 'tb')
  matched('.*a', 'ta')
  const undo = group.put({ kind: 'regex', regularExpression: 't.*', value: null })
  expect(isRead()).toEqual(['ta'])
  group.put(undo)
  expect(isRead()).toEqual(['ta', 'tb'])
  matched('t.*', 'tb')
  matched('.*a')
  expect(isRead()).toEqual(['tb'])
})
