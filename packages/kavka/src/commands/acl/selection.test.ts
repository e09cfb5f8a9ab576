import type { Acl } from '@kavka/client'
import { aclsToCreate, deleteFilter, listFilter } from './selection.ts'
import type { Selection } from './selection.ts'

const brief = (acl: Acl): string => `${acl.principal} ${acl.permission} ${acl.operation} ${acl.resourceName}`
const ACLS = [
  ...aclsToCreate(['ada'], { topic: ['orders', 'other'], operation: ['read'] }),
  ...aclsToCreate(['ada'], { topic: ['ord'], prefix: true, operation: ['describe-configs'] }),
  ...aclsToCreate(['ada'], { topic: ['orders'], deny: true, operation: ['Write'] }),
  ...aclsToCreate(['*'], { topic: ['*'], operation: ['describe'] }),
]

test('--consumer expands by resource type', () => {
  expect(aclsToCreate(['CN=ada'], { consumer: true, topic: ['t'], group: ['g'] }).map(brief)).toEqual([
    'User:CN=ada ALLOW READ t',
    'User:CN=ada ALLOW DESCRIBE t',
    'User:CN=ada ALLOW READ g',
  ])
})

test.each<[Selection, string]>([
  [{ producer: true }, 'specify a resource'],
  [{ topic: ['t'] }, 'specify --operation'],
  [{ topic: ['t'], operation: ['any'] }, "unknown operation 'any'"],
  [{ group: ['g'], producer: true }, '--producer does not apply'],
])('create rejects %j', (selection, message) => {
  expect(() => aclsToCreate(['ada'], selection)).toThrow(message)
})

test('list includes wildcard and prefixed ACLs', () => {
  expect(ACLS.filter(listFilter(['ada'], { topic: ['orders'] }))).toEqual(
    ACLS.filter(({ resourceName }) => resourceName !== 'other'),
  )
})

test('delete matches exactly and keeps DENY ACLs unless --deny is given', () => {
  expect(ACLS.filter(deleteFilter([], { topic: ['orders'] })).map(brief)).toEqual(['User:ada ALLOW READ orders'])
  expect(ACLS.filter(deleteFilter(['ada'], { deny: true })).map(brief)).toEqual(['User:ada DENY WRITE orders'])
  expect(ACLS.filter(deleteFilter(['ada'], { prefix: true })).map(brief)).toEqual([
    'User:ada ALLOW DESCRIBE_CONFIGS ord',
  ])
  expect(() => deleteFilter([], {})).toThrow('specify a principal')
})
