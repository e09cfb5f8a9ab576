import * as fc from 'fast-check'
import { parsePrincipalRules } from './principal-rules.ts'

const SUBJECT = 'CN=kafka1,OU=ServiceUsers,O=Unknown,C=US'

function name(rules: string, subject = SUBJECT): string | null {
  const parsed = parsePrincipalRules(rules)
  return parsed.ok ? parsed.value(subject) : parsed.error
}

test.each([
  ['DEFAULT', SUBJECT],
  ['', null],
  ['RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/', 'kafka1'],
  ['RULE:^CN=(.*?),OU=(.*?),O=(.*?),C=(.*?)$/$1@$2/L', 'kafka1@serviceusers'],
  ['RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U, DEFAULT', 'KAFKA1'],
  ['RULE:^CN=nobody$/x/,DEFAULT', SUBJECT],
  ['RULE:^CN=(?<name>[^,]+),OU=(?<unit>[^,]+),.*$/${name}@${unit}/', 'kafka1@ServiceUsers'],
  ['RULE:^(C)(N)(=)(k)(a)(f)(k)(a)(1)(,).*$/$10$11$40/', ',C1k0'],
  ['RULE:CN=kafka1/part/', null],
  ['RULE:.*/\\$1 $9/', '$1 $9'],
])('%s maps the subject to %s', (rules, expected) => {
  expect(name(rules)).toBe(expected)
})

test('invalid rules are reported', () => {
  expect(name('DEFAULT,RULE:a/b')).toContain("has a syntax error at 'RULE:a/b'")
  expect(name('RULE:(?<a>.*)/${b}/')).toContain('has no such named group')
  expect(name('RULE:(?<a>.*)/${a/')).toContain('has no such named group')
  expect(name('RULE:(/b/')).toContain("has an invalid pattern '('")
})

test('a subject crafted for catastrophic backtracking is matched quickly', () => {
  expect(name('RULE:(a+)+$/x/,DEFAULT', `${'a'.repeat(50_000)}!`)).toHaveLength(50_001)
})

test('arbitrary input never throws', async () => {
  const piece = fc.constantFrom('RULE:', 'DEFAULT', '/', ',', '^', '(', ')', '.*', '$1', 'L', 'U', '\\', ' ', 'CN=')
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 12 }), (pieces) => void name(pieces.join(''))),
    { seed: 23, numRuns: 1_000 },
  )
})
