import type { LinkRecord } from '@kavka/protocol'
import { namesToProbe, shortened } from './hidden-names.ts'

const ACLS = [
  { resourceName: '*', patternType: 'LITERAL' },
  { resourceName: '__consumer_offsets', patternType: 'LITERAL' },
  { resourceName: 'orders', patternType: 'LITERAL' },
  { resourceName: 'pay.eu', patternType: 'PREFIXED' },
  { resourceName: 'stock*', patternType: 'LITERAL' },
] as const

test.each([
  ['.*', '', ['*', 'orders', 'pay.eu*']],
  ['.*', 'orders|pay.*', ['*']],
  ['^stock$|pay\\.us', '', ['pay.us', 'stock']],
  ['pay\\..*', '', ['pay.*', 'pay.eu*']],
  ['orders?', '', ['order*', 'orders']],
  ['log-(eu|us(-[a|b])?)|stock\\d', '', ['log-*', 'stock*']],
  ['.*', '[^.]*', ['*', 'pay.eu*']],
  ['.*', '(orders|pay).*', ['*']],
  ['(stock|logs)|orders[.]eu', '', ['logs', 'orders.eu', 'stock']],
  ['pay[.](us|uk).*', '', ['pay.uk*', 'pay.us*']],
  ['(?i)STOCK', '', ['*', 'pay.eu*']],
])('the pattern %j without %j needs the probes %j', (topicPattern, excludePattern, names) => {
  expect(namesToProbe({ topicPattern, excludePattern, groupPattern: '' } as LinkRecord, ACLS)).toEqual(names)
})

test('only a long list omits the names that a prefix covers', () => {
  const names = ['pay', 'pay*', 'pay-eu*', 'stock']
  const many = Array.from({ length: 20 }, (_, index) => `pay.${index}`)
  expect(shortened(names)).toEqual(names)
  expect(shortened([...names, ...many].toSorted())).toEqual(['pay', 'pay*', 'stock'])
})
