import { planRegistration } from './schemas.ts'
import type { CheckedSchema } from './schemas.ts'

function planOf(more: Partial<CheckedSchema>, [from, to]: readonly string[] = []) {
  const schema = { subject: 's', text: '"int"', latestVersion: 2, version: null, problems: [], warnings: [], ...more }
  const compatibility = from === undefined || to === undefined ? null : { from, to }
  return planRegistration({ subject: 's' }, { schemas: [schema], compatibility, unknown: [] })
}

test.each([
  [planOf({ version: 1 }), /^$/],
  [planOf({ latestVersion: null }, ['BACKWARD', 'FULL']), /^Sets .* s to FULL\. Registers .* the first version of/],
  [planOf({ warnings: ['Narrowed.'] }), /after version 2 of subject s\. Warning: Narrowed/],
  [planOf({ version: 1 }, ['BACKWARD', 'FULL']), /from BACKWARD to FULL\.$/],
  [planOf({ version: 1 }, ['FULL', 'BACKWARD']), /to BACKWARD\. Existing consumers may be unable/],
  [planOf({ version: 1 }, ['BACKWARD_TRANSITIVE', 'NONE']), /unable to read existing records\.$/],
])('states the effect of registration %#', ({ effects }, expected) => {
  expect(effects.map(({ text }) => text).join(' ')).toMatch(expected)
})

test.each([
  [planOf({ problems: ['A field is missing.'] }, ['NONE', 'FULL']), 'POLICY_VIOLATION'],
  [planOf({}, ['NONE', 'SIDEWAYS']), 'INVALID_CONFIG'],
])('refuses registration %#', (plan, code) => {
  expect(plan).toMatchObject({ effects: [], refusals: [{ code }] })
})
