import type { ClientProperties } from '../config/load-config.ts'
import { checkedCredentials } from './checked-credentials.ts'
import { loginOptionsOf } from '../config/login-options.ts'
import { mergedProperties } from './merged-properties.ts'

const SCRAM = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'SCRAM-SHA-512' }
const OAUTH = { ...SCRAM, 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': 'https://idp.test' }
const ADMIN = { 'sasl.jaas.config': 'ScramLoginModule required username="admin" password="his";' }
const ALICE = { 'sasl.username': 'alice', 'sasl.password': 'hers' }
const CLIENT = { 'sasl.oauthbearer.client.id': 'admin', 'sasl.oauthbearer.client.secret': 'his' }
const STORE = { 'ssl.keystore.location': 'admin.p12', 'ssl.keystore.password': 'his' }

test.each<[ClientProperties, string]>([
  [ADMIN, 'sasl.jaas.config is not used with security.protocol=PLAINTEXT'],
  [{ 'security.protocol': 'SSL', ...ALICE }, 'sasl.username is not used with security.protocol=SSL'],
  [STORE, 'ssl.keystore.location is not used with security.protocol=PLAINTEXT'],
  [{ ...OAUTH, ...ALICE }, 'sasl.username is not used with sasl.mechanism=OAUTHBEARER'],
  [{ ...OAUTH, ...ADMIN }, 'The password in sasl.jaas.config is not used'],
  [{ ...SCRAM, ...ADMIN, ...CLIENT }, 'client.id is not used with sasl.mechanism=SCRAM-SHA-512'],
  [{ ...SCRAM, ...ADMIN, ...ALICE }, 'sasl.username differs from the username in sasl.jaas.config'],
  [{ ...SCRAM, ...STORE, 'ssl.key.pem': 'x' }, 'both name a private key'],
  [{ ...SCRAM, 'sasl.username': 'alice' }, 'needs sasl.password'],
  [{ ...SCRAM, ...ADMIN, 'sasl.username': '' }, 'needs sasl.username'],
  [{ ...SCRAM, 'sasl.jass.config': 'x' }, 'Did you mean sasl.jaas.config?'],
  ...['sasl_plain_username', 'sasl.user', 'password', 'sasl.oauthbearer.assertion.file', 'ssl_keyfile'].map(
    (name): [ClientProperties, string] => [{ ...SCRAM, ...ADMIN, [name]: 'x' }, `${name} is not a supported setting`],
  ),
])('a credential that would be ignored is an error, case %#', (properties, error) => {
  expect(() => checkedCredentials(properties)).toThrow(error)
})

test("an application's other settings pass unchanged", () => {
  const properties = {
    ...SCRAM,
    ...ADMIN,
    ...STORE,
    'sasl.login.callback.handler.class': 'OAuthBearerLoginCallbackHandler',
    'sasl.kerberos.service.name': 'kafka',
    'ssl.keymanager.algorithm': 'SunX509',
    'basic.auth.user.info': 'a:b',
    'database.password': 'x',
    retries: 0,
  }
  expect(checkedCredentials(properties)).toEqual(properties)
})

test("librdkafka's OAuth extensions and CA become options of the login module", () => {
  const more = { 'sasl.oauthbearer.extensions': 'cluster=c-7,pool=a=b', 'https.ca.pem': 'PEM' }
  const jaas = String(checkedCredentials({ ...OAUTH, ...CLIENT, ...more })['sasl.jaas.config'])
  expect(Object.fromEntries(loginOptionsOf(jaas))).toEqual({
    extension_cluster: 'c-7',
    extension_pool: 'a=b',
    'ssl.truststore.certificates': 'PEM',
  })
})

test.each<[string, ClientProperties, ClientProperties]>([
  ['a password replaces a login module and a certificate', { ...ADMIN, ...STORE }, ALICE],
  ['a certificate replaces an inline key', { 'ssl.keystore.key': 'his' }, { 'ssl.keystore.location': 'alice.p12' }],
  ['a login module replaces an OAuth client', CLIENT, { 'sasl.jaas.config': 'hers' }],
  ['an OAuth client replaces a token file', { 'sasl.oauthbearer.token.endpoint.url': 'file:///his' }, CLIENT],
  ['a user name does not inherit a password', ALICE, { 'sasl.username': 'bob' }],
  ['a trust store replaces another form', { 'ssl.truststore.certificates': 'PEM' }, { 'ssl.ca.location': 'ca.pem' }],
])('%s', (_, earlier, later) => {
  expect(mergedProperties({ ...SCRAM, ...earlier }, later)).toEqual(mergedProperties(SCRAM, later))
})

test('another token endpoint does not receive the earlier client secret', () => {
  const other = { 'sasl.oauthbearer.token.endpoint.url': 'https://other.test' }
  expect(mergedProperties({ ...OAUTH, ...CLIENT }, other)).toEqual({ ...OAUTH, ...other })
})

test("a key store's password and a registry's credentials leave the credentials for the brokers", () => {
  const later = { 'ssl.keystore.password': 'typed', 'basic.auth.user.info': 'a:b' }
  expect(mergedProperties({ ...ADMIN, ...STORE }, later)).toEqual({ ...ADMIN, ...STORE, ...later })
})
