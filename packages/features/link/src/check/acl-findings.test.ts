import type { Acl } from '@kavka/client'
import { aclFindings } from './acl-findings.ts'

const aclsOf = (name: string) => [{ principal: `User:${name}`, host: '*' } as Acl]

test.each(['CN=a,GN=Ada', 'CN=b,street=Ring', 'CN=app#1', 'OU=dev + OU=ops'])('the subject %s is reported', (name) => {
  expect(aclFindings(aclsOf(name))).toMatchObject([{ message: expect.stringContaining(name) }])
})

test.each(['alice', '*', 'CN=a,2.5.4.42=#0c03416461', String.raw`CN=app\#1,O=Acme\, Inc.`, 'OU=dev+OU=ops'])(
  'the principal %s is not reported',
  (name) => expect(aclFindings(aclsOf(name))).toEqual([]),
)

test('an invalid CIDR range is reported as rejected', () => {
  const acls = [{ principal: 'User:ann', host: '10.0.0.0/33' } as Acl]
  expect(aclFindings(acls)).toMatchObject([{ message: expect.stringMatching(/rejects .*10.0.0.0\/33/) }])
})
