import * as fc from 'fast-check'
import { formatLoginModule, parseLoginModules } from './login-modules.ts'

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule'

function read(text: string): unknown {
  const parsed = parseLoginModules(text)
  return parsed.ok
    ? parsed.value.map(({ name, options }) => [name.split('.').at(-1), Object.fromEntries(options)])
    : parsed.error
}

test('parses quoting, comments and escapes as Java does', () => {
  expect(read(`${PLAIN} required username="admin" password="a b;=\\"c" user_admin='x';`)).toEqual([
    ['PlainLoginModule', { username: 'admin', password: 'a b;="c', user_admin: 'x' }],
  ])
  expect(read(`${PLAIN} REQUIRED // why\n  /* more */ serviceName=kafka port=9092;`)).toEqual([
    ['PlainLoginModule', { serviceName: 'kafka', port: '9092' }],
  ])
  expect(read('A required; B required a="\\101\\n";')).toEqual([
    ['A', {}],
    ['B', { a: 'A\n' }],
  ])
})

test.each([
  ['', 'no login module is specified'],
  [`${PLAIN} required password="canary"`, 'a semicolon is missing at the end'],
  [`${PLAIN} password="canary";`, `'required' must follow ${PLAIN}`],
  [`${PLAIN} required password="canary;`, 'a quotation mark is not closed'],
  [`${PLAIN} required password=a;canary;`, "'required' must follow the login module"],
  [`${PLAIN} required a="b" password "canary";`, `option 2 of ${PLAIN} must look like name="value"`],
])('rejects %s without echoing the password', (text, problem) => {
  expect(read(text)).toBe(problem)
})

test('arbitrary values survive a format and parse round trip', async () => {
  const word = fc.stringMatching(/^[A-Za-z_][\w.$-]{0,20}$/)
  await fc.assert(
    fc.property(word, fc.array(fc.tuple(word, fc.string({ unit: 'binary' }))), (name, pairs) => {
      const module = { name, options: new Map(pairs) }
      expect(parseLoginModules(formatLoginModule(module))).toEqual({ ok: true, value: [module] })
    }),
    { seed: 23, numRuns: 300 },
  )
})

test('never throws on arbitrary input', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: fc.constantFrom('a', 'b', ' ', '=', '"', "'", ';', '\\', '/', '*', '\n'), maxLength: 60 }),
      (text) => void parseLoginModules(text),
    ),
    { seed: 23, numRuns: 1_000 },
  )
})
