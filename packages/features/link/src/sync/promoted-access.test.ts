import type { Acl } from '@kavka/client'
import { PromotedAccess } from './promoted-access.ts'

/** A name that ends in a dot is a prefix. */
function acl(permission: Acl['permission'], resourceName: string): Acl {
  const patternType = resourceName.endsWith('.') ? 'PREFIXED' : 'LITERAL'
  const reader = { principal: 'User:ann', host: '*', operation: 'READ' } as const
  return { ...reader, resourceType: 'TOPIC', resourceName, patternType, permission }
}

test.each([
  ['DENY', 'hr.', false, true],
  ['DENY', '/subjects/hr.', false, true],
  ['DENY', '*', false, true],
  ['DENY', 'shop.', false, false],
  ['ALLOW', 'hr.', false, false],
  ['ALLOW', 'hr.', true, true],
  ['ALLOW', '/subjects/hr.', true, true],
  ['ALLOW', '/subjects/hr.payroll-value', true, true],
  ['ALLOW', '/subjects/hr.payroll-value', false, false],
  ['ALLOW', 'shop.', true, false],
] as const)('a deleted %s on %s (allow.everyone.if.no.acl.found=%s) stays: %s', (permission, name, isOpen, isKept) => {
  const deleted = [acl(permission, name)]
  expect(new PromotedAccess(['hr.payroll'], [], deleted).kept(deleted, isOpen)).toEqual(isKept ? deleted : [])
})

test('a deleted ALLOW does not stay if another ACL closes the promoted topic', () => {
  const deleted = [acl('ALLOW', 'hr.')]
  const ours = [...deleted, acl('ALLOW', 'hr.payroll')]
  expect(new PromotedAccess(['hr.payroll'], [], ours).kept(deleted, true)).toEqual([])
})

test('a DENY that the operator has deleted here is forgotten', () => {
  expect(new PromotedAccess(['hr.payroll'], [], []).kept([acl('DENY', 'hr.')], false)).toEqual([])
})

test('a deleted DENY stays as long as the ALLOW that it limits', () => {
  const deleted = [acl('ALLOW', 'hr.'), acl('DENY', 'hr.salaries')]
  expect(new PromotedAccess(['hr.payroll'], [], deleted).kept(deleted, true)).toEqual(deleted)
})

test('an ALLOW on subjects is withheld if only the source denies their promoted topic', () => {
  const allowances = [acl('ALLOW', '/subjects/hr.'), acl('ALLOW', '/subjects/shop.')]
  const access = new PromotedAccess(['hr.payroll'], [acl('DENY', 'hr.payroll'), ...allowances], [])
  expect(access.withheld(allowances)).toEqual(allowances.slice(0, 1))
})
