import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { chosenSeeds } from '@kavka/testkit'
import { testUuid } from '../../testing/test-cluster.ts'
import { aclsPart, PATTERN_LITERAL, PATTERN_PREFIXED } from './acls-part.ts'
import type { AccessControlEntry, Acls } from './acls-part.ts'
import { ALL_OPERATIONS, aclOperations, aclResourceTypes, PERMISSION_ALLOW, PERMISSION_DENY } from './operations.ts'
import type { AclOperation, AclResourceType } from './operations.ts'
import { hasEntry } from './same-entry.ts'
import { StandardAuthorizer } from './standard-authorizer.ts'

const alice = { principal: 'User:alice', host: '10.0.0.1' }
const open = new StandardAuthorizer({ superUsers: new Set(['User:root']), allowEveryoneIfNoAclFound: true })
const closed = new StandardAuthorizer({ superUsers: new Set(['User:root']), allowEveryoneIfNoAclFound: false })

/** Parses `allow User:alice@* Read Topic orders`. A name that ends with `…` is a prefix. */
function entry(text: string, id: number): AccessControlEntry {
  const [, permission, principal, host, operation, type, name] = /^(\w+) (\S+)@(\S+) (\w+) (\w+) (\S+)$/.exec(text)!
  return {
    id: testUuid(id),
    principal: principal!,
    host: host!,
    resourceType: aclResourceTypes[type as AclResourceType],
    operation: operation === 'All' ? ALL_OPERATIONS : aclOperations[operation as AclOperation],
    permissionType: permission === 'deny' ? PERMISSION_DENY : PERMISSION_ALLOW,
    patternType: name!.endsWith('…') ? PATTERN_PREFIXED : PATTERN_LITERAL,
    resourceName: name!.replace('…', ''),
  }
}

function aclsOf(entries: readonly AccessControlEntry[]): Acls {
  return entries.reduce((acls, one) => aclsPart.records['access-control-entry'].replay(acls, one), aclsPart.empty)
}

const written = (...lines: readonly string[]): Acls => aclsOf(lines.map((line, i) => entry(line, i)))

test.each<[string, boolean, readonly string[]]>([
  ['Read', false, []],
  ['Read', true, ['allow User:alice@* Read Topic orders']],
  ['Read', true, ['allow User:*@* Read Topic orders']],
  ['Read', true, ['allow User:alice@10.0.0.1 All Topic *']],
  ['Read', false, ['allow User:alice@10.0.0.2 Read Topic orders']],
  ['Read', false, ['allow User:bob@* Read Topic orders']],
  ['Read', false, ['allow User:alice@* Read Group orders']],
  ['Read', true, ['allow User:alice@* Read Topic ord…']],
  ['Read', false, ['allow User:alice@* Read Topic ord']],
  ['Read', false, ['allow User:alice@* Read Topic orders-new…']],
  ['Read', false, ['allow User:alice@* All Topic orders', 'deny User:*@* Read Topic o…']],
  ['Read', false, ['allow User:alice@* All Topic *', 'deny User:alice@* All Topic orders']],
  ['Read', true, ['allow User:alice@* All Topic orders', 'deny User:alice@* Write Topic orders']],
  ['Describe', true, ['allow User:alice@* Read Topic orders']],
  ['Describe', true, ['allow User:alice@* Alter Topic orders']],
  ['Describe', false, ['allow User:alice@* DescribeConfigs Topic orders']],
  ['Describe', true, ['allow User:alice@* Write Topic orders', 'deny User:alice@* Read Topic orders']],
  ['DescribeConfigs', true, ['allow User:alice@* AlterConfigs Topic orders']],
  ['Alter', false, ['allow User:alice@* AlterConfigs Topic orders']],
])('%s is %p with %j', (operation, expected, lines) => {
  const resource = { type: 'Topic', name: 'orders' } as const
  expect(closed.allows(written(...lines), alice, operation as AclOperation, resource)).toBe(expected)
  expect(
    closed.allows(written(...lines), { ...alice, principal: 'User:root' }, operation as AclOperation, resource),
  ).toBe(true)
})

test.each([
  ['2001:db8:0:0:0:0:0:1', '2001:db8::1'],
  ['2001:DB8::1', '2001:db8::1'],
  ['fe80:0:0:0:0:0:0:1%eth0', 'fe80::1%eth0'],
  ['0:0:0:0:0:0:0:1', '::1'],
])('an ACL for host %s applies only to clients from %s', (written6, host) => {
  const acls = written(`deny User:*@${written6} All Topic orders`, 'allow User:*@* All Topic *')
  const mayFrom = (from: string): boolean =>
    closed.allows(acls, { ...alice, host: from }, 'Read', { type: 'Topic', name: 'orders' })
  expect([host, '2001:db8::2', 'fe80::1%eth1', '10.0.0.1'].map(mayFrom)).toEqual([false, true, true, true])
})

test('allow.everyone.if.no.acl.found allows access only to resources without ACLs', () => {
  const resource = { type: 'Topic', name: 'orders' } as const
  expect(open.allows(written(), alice, 'Read', resource)).toBe(true)
  expect(open.allows(written('allow User:bob@* Write Topic other'), alice, 'Read', resource)).toBe(true)
  for (const name of ['orders', 'or…', '*'])
    expect(open.allows(written(`allow User:bob@* Write Topic ${name}`), alice, 'Read', resource)).toBe(false)
})

test.each<[boolean, readonly string[]]>([
  [false, []],
  [true, ['allow User:alice@* Write Topic orders']],
  [true, ['allow User:alice@* Write Topic o…', 'deny User:alice@* Write Topic orders']],
  [false, ['allow User:alice@* Write Topic orders', 'deny User:*@* All Topic o…']],
  [false, ['allow User:alice@* Write Topic *', 'deny User:*@* Write Topic *']],
  [true, ['allow User:alice@* Write Topic *', 'deny User:*@* Write Topic orders']],
  [false, ['allow User:alice@* Read Topic *']],
])('writing to any topic is %p with %j', (expected, lines) => {
  expect(closed.allowsAny(written(...lines), alice, 'Write', 'Topic')).toBe(expected)
})

/** Reference implementation that scans all ACLs. */
function judgedOneByOne(entries: readonly AccessControlEntry[], operation: AclOperation, name: string): boolean {
  const code = aclOperations[operation]
  const implied: readonly string[] =
    operation === 'Describe'
      ? ['Read', 'Write', 'Delete', 'Alter']
      : operation === 'DescribeConfigs'
        ? ['AlterConfigs']
        : []
  const codes = [code, ALL_OPERATIONS, ...implied.map((one) => aclOperations[one as AclOperation])]
  const about = entries.filter(({ patternType, resourceName }) => {
    return patternType === PATTERN_PREFIXED
      ? name.startsWith(resourceName)
      : resourceName === name || resourceName === '*'
  })
  const ours = about.filter(
    ({ principal, host }) => [alice.principal, 'User:*'].includes(principal) && [alice.host, '*'].includes(host),
  )
  if (
    ours.some(
      (one) => one.permissionType === PERMISSION_DENY && (one.operation === code || one.operation === ALL_OPERATIONS),
    )
  )
    return false
  return (
    about.length === 0 || ours.some((one) => one.permissionType === PERMISSION_ALLOW && codes.includes(one.operation))
  )
}

for (const seed of chosenSeeds(4)) {
  test(`SEED=${seed}: entries come and go, and the index decides as they do one by one`, () => {
    const random = seededRandom(seed)
    const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!
    let acls = aclsPart.empty
    let entries: AccessControlEntry[] = []
    for (let step = 0; step < 400; step++) {
      if (entries.length > 12 || (entries.length > 0 && random.below(3) === 0)) {
        const { id } = pick(entries)
        entries = entries.filter((one) => one.id !== id)
        acls = aclsPart.records['remove-access-control-entry'].replay(acls, { id })
      } else {
        const added = randomEntry(random, step)
        entries.push(added)
        acls = aclsPart.records['access-control-entry'].replay(acls, added)
      }
      const [operation, name] = [
        pick(['Read', 'Describe', 'DescribeConfigs', 'Alter'] as const),
        pick(['a', 'ab', 'abc', 'b']),
      ]
      expect(open.allows(acls, alice, operation, { type: 'Topic', name })).toBe(
        judgedOneByOne(entries, operation, name),
      )
    }
    expect(aclsOf(entries).prefixLengths).toEqual(acls.prefixLengths)
  })
}

function randomEntry(random: Random, id: number): AccessControlEntry {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!
  const name = pick(['*', 'a', 'ab', 'abc', 'a…', 'ab…', 'abcd…', 'b…'])
  const operation = pick(['All', 'Read', 'Write', 'Alter', 'Describe', 'AlterConfigs', 'DescribeConfigs'])
  return entry(
    `${pick(['allow', 'allow', 'deny'])} ${pick(['User:alice', 'User:*', 'User:bob'])}@${pick(['*', alice.host, '10.0.0.2'])} ${operation} Topic ${name}`,
    id,
  )
}

test.each<[string, (index: number) => string, string]>([
  ['IPv4 addresses', (index) => `10.1.${index >> 8}.${index & 255}`, '10.1.0.7'],
  ['IPv6 addresses', (index) => `2001:db8:0:0:0:0:0:${index.toString(16)}`, '2001:db8::7'],
  ['CIDR ranges', (index) => `10.${index >> 8}.${index & 255}.0/24`, '10.0.7.99'],
])('with a list of %s for one topic, no operation reads the ACLs of other hosts', (_, hostAt, host) => {
  const touched = new Set<string>()
  const entries = Array.from({ length: 1_000 }, (__, at) =>
    entry(`allow User:alice@${hostAt(at)} Write Topic orders`, at),
  )
  const acls = aclsOf(entries)
  for (const stored of acls.byId.values()) {
    const { host: own } = stored
    Object.defineProperty(stored, 'host', { get: () => touched.add(own) && own })
  }
  const orders = { type: 'Topic', name: 'orders' } as const
  expect([hasEntry(acls, entries[7]!), hasEntry(acls, { ...entries[7]!, host: hostAt(1_000) })]).toEqual([true, false])
  expect(closed.allows(acls, { ...alice, host }, 'Write', orders)).toBe(true)
  expect(closed.allowsAny(acls, { ...alice, host }, 'Write', 'Topic')).toBe(true)
  expect(closed.allows(acls, { ...alice, host: '192.168.0.1' }, 'Write', orders)).toBe(false)
  const left = aclsPart.records['remove-access-control-entry'].replay(acls, entries[7]!)
  expect(closed.allows(left, { ...alice, host }, 'Write', orders)).toBe(false)
  expect([...touched]).toEqual([hostAt(7)])
})

test('ranges of several lengths apply together, also after another range of the same length is removed', () => {
  const lines = [
    'allow User:alice@10.0.0.0/8',
    'deny User:*@10.0.0.9/24',
    'deny User:*@10.0.1.0/24',
    'deny User:*@32/8/a',
  ]
  const acls = written(...lines.map((line) => `${line} Read Topic orders`))
  const left = aclsPart.records['remove-access-control-entry'].replay(acls, { id: testUuid(2) })
  const allowed = (state: Acls) =>
    ['10.0.0.1', '10.0.1.1', '10.0.2.1', '11.0.0.1'].filter((host) =>
      closed.allows(state, { ...alice, host }, 'Read', { type: 'Topic', name: 'orders' }),
    )
  expect([allowed(acls), allowed(left)]).toEqual([['10.0.2.1'], ['10.0.1.1', '10.0.2.1']])
})
