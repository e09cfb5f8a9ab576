import { isOpenSslSubject, isPartOfOpenSslSubject } from './openssl-spelling.ts'

test.each([
  ['CN=ada,street=Ring 1', true],
  ['GN=Ada', true],
  ['CN=ada,postalCode=1010', true],
  ['OU=dev + OU=ops', true],
  ['CN=app#1', true],
  [String.raw`CN=app\#1,STREET=Ring 1,2.5.4.42=#0c03416461`, false],
  ['client_id=app', false],
  ['user=ada', false],
  ['YWJjZA==', false],
])('the principal %s is a subject in OpenSSL spelling: %s', (name, expected) => {
  expect(isOpenSslSubject(`User:${name}`)).toBe(expected)
})

test.each([
  ['app#1', true],
  ['ada,street=Ring 1', true],
  ['dev + OU=ops', true],
  ['ada', false],
  ['ada,OU=dev', false],
  ['dev+OU=ops', false],
  ['#0c03416461', false],
])('the mapped name %s needs OpenSSL spelling: %s', (name, expected) => {
  expect(isPartOfOpenSslSubject(`User:${name}`)).toBe(expected)
})
