import { seededRandom } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { filterMatches } from './acl-filter.ts'
import type { AclFilter } from './acl-filter.ts'
import { aclsPart } from './acls-part.ts'
import type { AccessControlEntry, Acls } from './acls-part.ts'
import { matchFilters } from './match-filters.ts'

const ENTRY = {
  resourceType: 2,
  resourceName: 'orders',
  patternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
}
const EVERYTHING: AclFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}

function aclsOf(count: number, fieldsOf: (index: number) => Partial<AccessControlEntry>): Acls {
  let acls = aclsPart.empty
  for (let index = 0; index < count; index++)
    acls = aclsPart.records['access-control-entry'].replay(acls, {
      ...ENTRY,
      id: `id-${index}` as Uuid,
      ...fieldsOf(index),
    })
  return acls
}

function filtersOf(count: number, fieldsOf: (index: number) => Partial<AclFilter>): AclFilter[] {
  return Array.from({ length: count }, (_, index) => ({ ...EVERYTHING, ...fieldsOf(index) }))
}

test.each([1, 2, 3])('finds the same ACLs as a linear search (seed %i)', (seed) => {
  const random = seededRandom(seed)
  const pick = <T>(...values: T[]): T => values[random.bytes(1)[0]! % values.length]!
  const name = (): string => pick('*', 'o', 'ord', 'orders', 'orders-eu', 'other')
  const acls = aclsOf(200, () => ({
    resourceType: pick(2, 3),
    resourceName: name(),
    patternType: pick(3, 4),
    principal: pick('User:ann', 'User:bob', 'User:*'),
    host: pick('*', '10.0.0.1'),
    operation: pick(2, 3),
  }))
  const filters = filtersOf(300, () => ({
    resourceTypeFilter: pick(1, 2, 3),
    resourceNameFilter: pick(null, '', name(), name()),
    patternTypeFilter: pick(1, 2, 2, 3, 4),
    principalFilter: pick(null, 'User:ann', 'User:*'),
    hostFilter: pick(null, '*', '10.0.0.1'),
    operation: pick(1, 3),
  }))
  const all = [...acls.byId.values()]
  expect(matchFilters(filters, acls)).toEqual(filters.map((filter) => all.filter((one) => filterMatches(filter, one))))
})

describe('with 2,000 ACLs', () => {
  const COUNT = 2_000
  const acls = aclsOf(COUNT, (n) => ({
    principal: `User:${n}`,
    host: `host-${n}`,
    resourceName: `${n}.`,
    patternType: 4,
  }))

  test.each<[string, (n: number) => Partial<AclFilter>]>([
    ['principal', (n) => ({ principalFilter: `User:${n}` })],
    ['host', (n) => ({ hostFilter: `host-${n}` })],
    ['name', (n) => ({ resourceNameFilter: `${n}.` })],
    ['matching resource', (n) => ({ resourceNameFilter: `${n}.orders`, patternTypeFilter: 2 })],
  ])('a filter for each %s is compared only with its own ACL', (_, fieldsOf) => {
    let comparisons = 0
    const filters = filtersOf(COUNT, fieldsOf).map((filter) =>
      Object.defineProperty(filter, 'operation', { get: () => Math.sign(++comparisons) }),
    )
    expect(matchFilters(filters, acls)!.map(({ length }) => length)).toEqual(Array.from({ length: COUNT }, () => 1))
    expect(comparisons).toBe(COUNT)
  })

  test.each([
    ['match every ACL', 50, {}],
    ['match no ACL, but name nothing', 501, { operation: 4 }],
  ])('filters that %s are rejected above %i', (_, countMax, fields) => {
    expect(
      matchFilters(
        filtersOf(countMax, () => fields),
        acls,
      ),
    ).toHaveLength(countMax)
    expect(
      matchFilters(
        filtersOf(countMax + 1, () => fields),
        acls,
      ),
    ).toBeNull()
  })
})
