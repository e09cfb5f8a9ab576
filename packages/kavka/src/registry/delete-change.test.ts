import { deleteSchemaChange } from './delete-change.ts'
import type { SchemaDeletion, SchemaDeletionEvidence } from './delete-change.ts'

const planOf = (input: Partial<SchemaDeletion>, evidence: Partial<SchemaDeletionEvidence> = {}) =>
  deleteSchemaChange.plan(
    { subject: 's', version: 'latest', permanent: false, ...input },
    { versions: [2], live: [1, 2], ids: [7], referrers: [], unknown: [], ...evidence },
  )

test.each([
  [planOf({}), /ID 7 stay readable\. Version 1 becomes the latest/],
  [planOf({ version: undefined }, { versions: [1, 2], ids: [6, 7] }), /versions 1, 2 of s.*No version remains/],
  [planOf({ permanent: true }, { live: [1] }), /ID 7 become unreadable, unless another subject has that schema\.$/],
])('states the effect of deletion %#', ({ effects }, expected) => {
  expect(effects.map(({ text }) => text).join(' ')).toMatch(expected)
})

test('pins the latest version, so that a newer one is not deleted', () => {
  expect(planOf({}).pinned).toEqual({ version: '2' })
})

test.each([
  [planOf({ version: undefined }, { versions: [] }), 'does not exist'],
  [planOf({ version: '2' }, { live: [1] }), 'already soft-deleted'],
  [planOf({}, { referrers: [9] }), 'referenced by other schemas (ID 9)'],
])('refuses deletion %#', (plan, cause) => {
  expect(plan).toMatchObject({ effects: [], refusals: [{ text: expect.stringContaining(cause) }] })
})
