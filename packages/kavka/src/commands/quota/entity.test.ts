import { quotaEntityText } from '@kavka/operations'
import { quotaValues, requiredEntity } from './entity.ts'

test('combines a user with a client ID, but not with an IP address', () => {
  expect(quotaEntityText(requiredEntity({ user: 'ada', defaultClientId: true }))).toBe('user=ada,client-id=<default>')
  expect(() => requiredEntity({ user: 'ada', defaultIp: true })).toThrow('cannot be combined')
  expect(() => requiredEntity({ user: 'ada', defaultUser: true })).toThrow('cannot be combined')
  expect(() => requiredEntity({})).toThrow('specify --user')
})

test('rejects a value that is not a number', () => {
  expect(() => quotaValues(['request_percentage='])).toThrow('positive number')
})
