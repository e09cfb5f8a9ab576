import type { Acl, KafkaClient } from '@kavka/client'
import type { AclEvidence } from './acl-evidence.ts'
import { ACL_ROLES } from './acl-input.ts'
import { createAclsChange, deleteAclsChange } from './acls.ts'

const acl = (more: Partial<Acl> = {}): Acl => ({
  ...{ principal: 'User:alice', host: '*', operation: 'READ', permission: 'ALLOW' },
  ...{ resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' },
  ...more,
})
const evidence = (existing: readonly Acl[], more: Partial<AclEvidence> = {}): AclEvidence => ({
  ...{ isDisabled: false, existing, allowsEveryone: false, superUsers: [], unknown: [] },
  caller: { principal: 'User:ops' },
  ...more,
})
const CLUSTER = { resourceType: 'CLUSTER', resourceName: 'kafka-cluster', operation: 'ALTER' } as const
const OPS = acl({ ...CLUSTER, principal: 'User:ops' })
const DENY = acl({ permission: 'DENY' })
const OPEN = { allowsEveryone: true, superUsers: ['User:ops'] }

test.each<[Partial<Acl>, string]>([
  [{ principal: 'user:alice' }, 'use User:alice'],
  [{ principal: 'alice' }, 'expected a type and a name'],
  [{ principal: 'User:' }, 'expected a type and a name'],
  [{ principal: ' User:alice' }, 'remove the spaces'],
  [{ principal: 'User: alice' }, 'remove the spaces'],
  [{ resourceName: 'orders ' }, 'remove the surrounding spaces'],
  [{ resourceName: '*', patternType: 'PREFIXED' }, 'a prefix has no wildcard'],
  [{ resourceName: 'orders-*' }, "use the prefix 'orders-'"],
  [{ host: 'localhost' }, 'do not match host names'],
  [{ host: '10.0.0.0/33' }, 'Invalid CIDR'],
  [{ resourceType: 'GROUP', operation: 'WRITE' }, 'WRITE does not apply'],
])('%j cannot be created, but can be deleted', (more, cause) => {
  const acls = [acl(), acl(more)]
  expect(createAclsChange.plan({ acls }, evidence([]))).toMatchObject({
    effects: [],
    refusals: [{ text: expect.stringContaining(cause) }],
  })
  expect(deleteAclsChange.plan({ acls }, evidence(acls))).toMatchObject({ refusals: [], steps: acls })
})

test.each<[string, Acl, AclEvidence, readonly RegExp[]]>([
  ['an existing ACL', acl(), evidence([acl()]), []],
  ['an ALLOW', acl({ host: '::1' }), evidence([]), [/^grants Allows READ on topic orders for User:alice from ::1/]],
  ['DELETE on the cluster', acl({ ...CLUSTER, operation: 'DELETE' }), evidence([]), [/^grants Allows DELETE/]],
  ['a DENY', DENY, evidence([acl()]), [/^revokes Denies READ/]],
  ['the first ACL of an open topic', acl(), evidence([], OPEN), [/^revokes .*first ACL on topic orders/, /^grants/]],
  ['an ACL below a prefix', acl(), evidence([acl({ resourceName: 'or', patternType: 'PREFIXED' })], OPEN), [/^grants/]],
  [
    'the first ACL of an open cluster',
    acl(CLUSTER),
    evidence([], { allowsEveryone: true }),
    [/You \(User:ops\) lose access to the cluster.*cannot undo/, /first ACL/, /^grants/],
  ],
  [
    'a DENY for everyone',
    { ...OPS, principal: 'User:*', permission: 'DENY' },
    evidence([OPS]),
    [/cannot undo/, /Denies/],
  ],
  [
    "a DENY for another of the caller's hosts",
    { ...OPS, host: '10.0.0.0/8', permission: 'DENY' },
    evidence([OPS], { caller: { principal: 'User:ops', host: '127.0.0.1' } }),
    [/Denies/],
  ],
])('creating %s', (_, created, found, expected) => {
  const { effects } = createAclsChange.plan({ acls: [created] }, found)
  expect(effects.map(({ kind, text }) => `${kind} ${text}`)).toEqual(expected.map((one) => expect.stringMatching(one)))
})

test.each<[string, Acl, AclEvidence, readonly RegExp[]]>([
  ['a missing ACL', acl(), evidence([]), []],
  ['the only ALLOW', acl(), evidence([acl()]), [/^revokes .*User:alice loses READ, DESCRIBE/]],
  ['a redundant ALLOW', acl(), evidence([acl(), acl({ principal: 'User:*' })]), [/^deletes .*for User:alice\.$/]],
  ['a DENY', DENY, evidence([acl(), DENY]), [/User:alice gains READ/]],
  ['the last ACL of a topic', acl(), evidence([acl()], OPEN), [/^grants .*every principal gains/, /^deletes/]],
  ["the caller's ALLOW", OPS, evidence([OPS]), [/You \(User:ops\).*cannot undo/, /^revokes/]],
  ["a super user's ALLOW", OPS, evidence([OPS], { superUsers: ['User:ops'] }), [/keeps its access/]],
])('deleting %s', (_, deleted, found, expected) => {
  const { effects } = deleteAclsChange.plan({ acls: [deleted] }, found)
  expect(effects.map(({ kind, text }) => `${kind} ${text}`)).toEqual(expected.map((one) => expect.stringMatching(one)))
})

test('a caller with an unknown principal is warned', () => {
  const { unknown } = deleteAclsChange.plan({ acls: [acl()] }, evidence([acl()], { caller: null }))
  expect(unknown).toEqual([expect.stringContaining('you may be among those who lose access')])
})

test('many ACLs are sent in small requests, with all ACLs on the cluster in the last', async () => {
  const resources = Array.from({ length: 500 }, (_, index) => acl({ resourceName: `topic-${index}` }))
  const acls = [
    acl(CLUSTER),
    OPS,
    ...resources.flatMap((resource) =>
      ACL_ROLES.consumer[resource.resourceType]!.map((operation) => acl({ ...resource, operation })),
    ),
  ]
  const requests: (readonly { readonly resourceName: string }[])[] = []
  const toController = (_: string, { creations }: { creations: (typeof requests)[number] }) => {
    requests.push(creations)
    return { results: creations.map(() => ({ errorCode: 0 })) }
  }
  const { steps } = createAclsChange.plan({ acls }, evidence([]))
  await createAclsChange.apply({ toController } as unknown as KafkaClient, steps, { acls })
  expect(requests.map(({ length }) => length)).toEqual([2, 500, 500])
  expect(requests[2]!.filter(({ resourceName }) => resourceName === 'kafka-cluster')).toHaveLength(2)
})
