import { RE2JS } from 're2js'
import { namesOfPattern, prefixMatcher } from './pattern-names.ts'

const PIECES = ['', 'a', 'b?', '\\.', '\\.*', '[.]', '[^.]*', '[(|]', '.*', '|', '(a|b.*)', '(a|b)+', '^', '$', '\\b']
const LETTERS = ['', 'a', 'b', '.']

function triples(parts: readonly string[]): string[] {
  return [...new Set(parts.flatMap((one) => parts.flatMap((two) => parts.map((three) => one + two + three))))]
}

test('no short pattern has a match outside its names, or a mismatch under a matched prefix', () => {
  const topics = triples(LETTERS).filter((topic) => topic !== '')
  const wrong = triples(PIECES).filter((pattern) => {
    const [compiled, names, matchesPrefix] = [RE2JS.compile(pattern), namesOfPattern(pattern), prefixMatcher(pattern)]
    return topics.some((topic) => {
      const prefixes = [0, 1, 2, 3].map((length) => topic.slice(0, length))
      const isCovered = names.includes(topic) || prefixes.some((prefix) => names.includes(`${prefix}*`))
      return compiled.matches(topic) ? !isCovered : prefixes.some(matchesPrefix)
    })
  })
  expect(wrong).toEqual([])
})
