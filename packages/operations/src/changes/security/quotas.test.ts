import { alterQuotasChange } from './quotas.ts'
import type { QuotaAlteration } from './quotas.ts'

const user = (name: string | null) => [{ type: 'user', name }]
const planOf = (values: QuotaAlteration['values'], entity = user('ada')) =>
  alterQuotasChange.plan(
    { quotas: [{ entity, values }] },
    { existing: [{ entity: user('ada'), values: { producer_byte_rate: 100 } }], unknown: [] },
  )

test.each([
  [planOf({ producer_byte_rate: 100, consumer_byte_rate: null }), /^$/],
  [planOf({ producer_byte_rate: 50 }), /to 50 bytes\/s \(now 100 bytes\/s\)\. Each broker throttles/],
  [planOf({ producer_byte_rate: 200 }), /\(now 100 bytes\/s\)\.$/],
  [planOf({ producer_byte_rate: null }), /^Deletes producer_byte_rate of user=ada/],
  [planOf({ request_percentage: 0.5 }, user(null)), /every client without a more specific quota/],
  [planOf({ producer_byte_rate: null }, user('User:ada')), /^$/],
])('states the effect of change %#', ({ effects, refusals }, expected) => {
  expect([effects.map(({ text }) => text).join(' '), refusals]).toEqual([expect.stringMatching(expected), []])
})

test.each([
  [planOf({ connection_creation_rate: 5 }), 'Invalid quota'],
  [planOf({ producer_byte_rate: 0 }), 'greater than 0'],
  [planOf({ producer_byte_rate: 1.5 }), 'fractional'],
  [planOf({ producer_byte_rate: 1 }, user('User:ada')), 'use ada'],
])('refuses quota %#', (plan, cause) => {
  expect(plan).toMatchObject({ effects: [], refusals: [{ text: expect.stringContaining(cause) }] })
})
