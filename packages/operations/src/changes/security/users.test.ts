import { deleteUsersChange, setUsersChange } from './users.ts'
import type { UserEvidence, UserPassword } from './users.ts'

const BOTH = (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).map((mechanism) => ({ mechanism, iterations: 4_096 }))
const found = (user: Partial<UserEvidence['users'][number]>): UserEvidence => ({
  users: [{ user: 'ada', credentials: [], ...user }],
  principal: 'User:ada',
  unknown: [],
})
const planOf = (wanted: Partial<UserPassword>, credentials: typeof BOTH = []) =>
  setUsersChange.plan(
    { users: [{ name: 'ada', mode: 'create', password: 'hunter2', ...wanted }] },
    found({ user: wanted.name ?? 'ada', credentials }),
  )

test.each([
  ['a creation that overwrites', planOf({}, BOTH), 'DUPLICATE_RESOURCE'],
  ['a creation with another mechanism', planOf({ mechanisms: ['SCRAM-SHA-512'] }, [BOTH[0]!]), 'DUPLICATE_RESOURCE'],
  ['a password for an unknown user', planOf({ mode: 'update' }), 'RESOURCE_NOT_FOUND'],
  ['a name with a space', planOf({ name: 'ada ' }), 'UNACCEPTABLE_CREDENTIAL'],
  ['too many iterations', planOf({ iterations: 20_000 }), 'UNACCEPTABLE_CREDENTIAL'],
  ['deleting an unknown user', deleteUsersChange.plan({ names: ['ada'] }, found({})), 'RESOURCE_NOT_FOUND'],
  [
    'deleting a user with a static password',
    deleteUsersChange.plan({ names: ['ada'] }, found({ credentials: BOTH, undeletable: 'It is static' })),
    'POLICY_VIOLATION',
  ],
])('refuses %s', (_, plan, code) => {
  expect(plan).toMatchObject({ effects: [], refusals: [{ code }] })
})

test('a password change covers all mechanisms, and its plan has no password', () => {
  const plan = planOf({ mode: 'upsert', mechanisms: ['SCRAM-SHA-256'] }, BOTH)
  expect(plan.effects[0]!.text).toContain('for SCRAM-SHA-256 and SCRAM-SHA-512')
  expect(plan.effects[0]!.kind).toBe('revokes')
  expect(JSON.stringify(plan)).not.toContain('hunter2')
})

test('a deletion warns the caller, and counts the ACLs that remain', () => {
  const { effects } = deleteUsersChange.plan({ names: ['ada'] }, found({ credentials: BOTH, aclCount: 2 }))
  expect(effects.map(({ text }) => text).join(' ')).toMatch(/You lose access.*Deletes user ada.*Keeps 2 ACLs/)
})
