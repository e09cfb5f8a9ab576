import type { LinkRecord } from '@kavka/protocol'
import { namesToProbe } from './hidden-names.ts'

const ACLS = [
  { resourceName: '*', patternType: 'LITERAL' },
  { resourceName: '__consumer_offsets', patternType: 'LITERAL' },
  { resourceName: 'orders', patternType: 'LITERAL' },
  { resourceName: 'pay.eu', patternType: 'PREFIXED' },
] as const

test.each([
  ['.*', '', ['*', 'orders', 'pay.eu*']],
  ['.*', 'orders|pay.*', ['*']],
  ['^stock$|pay\\.us', '', ['pay.us', 'stock']],
  ['pay\\..*', '', ['pay.*', 'pay.eu*']],
  ['orders?', '', ['order*', 'orders']],
  ['log-(eu|us(-[a|b])?)|stock\\d', '', ['log-*', 'stock*']],
  ['(?i)STOCK', '', ['*', 'pay.eu*']],
])('the pattern %j without %j needs the probes %j', (topicPattern, excludePattern, names) => {
  expect(namesToProbe({ topicPattern, excludePattern, groupPattern: '' } as LinkRecord, ACLS)).toEqual(names)
})
