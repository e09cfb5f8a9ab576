import type { LinkRecord } from '@kavka/protocol'
import { scopeOf } from './link-scope.ts'

const NAMES = ['a', 'aa', 'aaaa', 'b', 'a,b', '']

test.each([
  ['a,b', ['a', 'b', 'a,b']],
  ['a , b,', ['a', 'b']],
  ['a{1,3}', ['a', 'aa']],
  ['a{2,},b', ['aa', 'aaaa', 'b']],
  ['a[,]b', ['a,b']],
  [String.raw`a\,b|aa,b`, ['aa', 'b', 'a,b']],
  ['(a,b)', ['a,b']],
])('--groups %s selects %j', (groupPattern, selected) => {
  const scope = scopeOf({ topicPattern: '', excludePattern: '', groupPattern } as LinkRecord)
  expect(NAMES.filter((name) => scope.group(name))).toEqual(selected)
})

test('the selected and the excluded topics can be lists', () => {
  const scope = scopeOf({ topicPattern: 'a.*,b', excludePattern: 'aa, aaaa', groupPattern: '' } as LinkRecord)
  expect(['a', 'aa', 'aaaa', 'b', 'c'].filter((name) => scope.topic(name))).toEqual(['a', 'b'])
})
