import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { listenerConfig } from '@kavka/kernel'
import { readNodeSettings } from '../node-settings.ts'

let root: string
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'kavka-image-'))))
afterEach(() => rmSync(root, { recursive: true }))

function mount(path: string, content: string): string {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), content)
  return join(root, path)
}

function start(variables: Readonly<Record<string, string>>) {
  const environment = { KAVKA_IMAGE: '1', KAFKA_LISTENERS: 'SSL://:9092,SASL_SSL://:9093', ...variables }
  const { config, explicit, warnings } = readNodeSettings({ file: null, environment, overrides: [], root })
  return {
    warnings: warnings.join('\n'),
    of: (listener: string, mechanism: string | null = null) => listenerConfig(config, explicit, listener, mechanism),
  }
}

const USERS = { KAFKA_CLIENT_USERS: 'ada;bob', KAFKA_CLIENT_PASSWORDS: 'first,se"cond' }
const jaasOption = (text: string): string => `-Xmx1G -Djava.security.auth.login.config=${mount('jaas.conf', text)}`

test.each<[Record<string, string>, string, string]>([
  [{ KAFKA_TLS_CLIENT_AUTH: 'required' }, 'SSL', 'required'],
  [{ KAFKA_TLS_CLIENT_AUTH: 'required', KAFKA_CFG_SSL_CLIENT_AUTH: 'none' }, 'SSL', 'required'],
  [{ KAFKA_TLS_CLIENT_AUTH: 'none', KAFKA_CFG_SSL_CLIENT_AUTH: 'required' }, 'SSL', 'required'],
  [{ KAFKA_TLS_CLIENT_AUTH: 'required', KAFKA_TLS_SSL_CLIENT_AUTH: 'none' }, 'SSL', 'none'],
  [{ KAFKA_TLS_SASL_SSL_CLIENT_AUTH: 'required' }, 'SASL_SSL', 'required'],
  [{ KAFKA_TLS_INTER_BROKER_AUTH: 'required', KAFKA_INTER_BROKER_LISTENER_NAME: 'SSL' }, 'SSL', 'required'],
  [{ KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH: 'required' }, 'SASL_SSL', 'required'],
  [{}, 'SSL', 'none'],
])('%j sets client authentication on %s to %s', (variables, listener, expected) => {
  expect(start({ ...USERS, ...variables }).of(listener).sslClientAuth).toBe(expected)
})

test("certificates in Bitnami's directory require client certificates by default", () => {
  const keyStore = mount('opt/bitnami/kafka/config/certs/kafka.keystore.jks', '')
  const trustStore = mount('bitnami/kafka/config/certs/kafka.truststore.jks', '')
  const variables = { ...USERS, KAFKA_CERTIFICATE_PASSWORD_FILE: mount('run/secrets/password', 'secret\n') }
  const { of, warnings } = start(variables)
  expect(of('SSL')).toMatchObject({
    sslClientAuth: 'required',
    sslKeystoreLocation: keyStore,
    sslTruststoreLocation: trustStore,
    sslKeystorePassword: 'secret',
  })
  expect(warnings.match(/^.*(certificate|client).*$/gm)).toEqual([
    expect.stringContaining('applies only to SSL listeners'),
  ])
  expect(start({ ...variables, KAFKA_TLS_CLIENT_AUTH: 'none' }).of('SSL').sslClientAuth).toBe('none')
})

test("Bitnami's users are defined for each mechanism", () => {
  const { of } = start(USERS)
  for (const mechanism of ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'])
    expect(of('SASL_SSL', mechanism).saslJaasConfig).toContain('user_ada="first" user_bob="se\\"cond";')
})

test.each<[Record<string, string>, string]>([
  [{ ...USERS, KAFKA_TLS_CLIENT_AUTH: 'yes' }, 'invalid value KAFKA_TLS_CLIENT_AUTH=yes'],
  [
    { ...USERS, KAFKA_TLS_CLIENTS_CLIENT_AUTH: 'required' },
    'KAFKA_TLS_CLIENTS_CLIENT_AUTH=required cannot be enforced',
  ],
  [{ KAFKA_LISTENERS: 'PLAINTEXT://:9092', ALLOW_PLAINTEXT_LISTENER: 'no' }, 'ALLOW_PLAINTEXT_LISTENER forbids'],
  [{ KAFKA_CFG_NODE_ID: '1' }, 'no default password: set KAFKA_CLIENT_USERS'],
  [{ ...USERS, KAFKA_CLIENT_PASSWORDS: 'one' }, 'users: 2, passwords: 1'],
  [{ ...USERS, KAFKA_CLIENT_PASSWORDS_FILE: '/nowhere' }, 'cannot read /nowhere (KAFKA_CLIENT_PASSWORDS_FILE)'],
  [{ KAFKA_OPTS: '-Djava.security.auth.login.config=/nowhere' }, 'cannot read the JAAS file /nowhere'],
  [{ KAFKA_OPTS: '-Dcom.sun.net.ssl.checkRevocation=true' }, 'checkRevocation=true restricts TLS clients'],
])('%j prevents startup', (variables, message) => {
  expect(() => start(variables)).toThrow(message)
})

test("a setting takes precedence over a listener's JAAS section, and that over KafkaServer", () => {
  const { of, warnings } = start({
    KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092,SASL_SSL://:9093',
    KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_256_SASL_JAAS_CONFIG: 'Scram required user_c="3";',
    KAFKA_OPTS: `-Db=2 ${jaasOption('Client {};\n// users\nKafkaServer{Plain required user_a="1}";};sasl_ssl.KafkaServer { Plain required user_b="${b}"; };')}`,
  })
  expect(
    [of('SASL_PLAINTEXT', 'PLAIN'), of('SASL_SSL', 'PLAIN'), of('SASL_SSL', 'SCRAM-SHA-256')].map(
      ({ saslJaasConfig }) => saslJaasConfig,
    ),
  ).toEqual(['Plain required user_a="1}";', 'Plain required user_b="2";', 'Scram required user_c="3";'])
  expect(warnings).not.toContain('KAFKA_OPTS')
})

test.each([
  ['KafkaServer { Plain required user_a="1"; }', 'section KafkaServer must end with };'],
  ['KafkaServer { Plain required user_a="1" };', 'section KafkaServer: a semicolon is missing'],
  ['Plain required user_a="1";', 'section 1 must start with NAME {'],
  ['KafkaServer { Plain required user_a="${unset}"; };', 'option user_a refers to a system property'],
])('the JAAS file %s prevents startup', (text, message) => {
  expect(() => start({ KAFKA_OPTS: jaasOption(text) })).toThrow(message)
})

test('a JAAS file is not read without a SASL listener', () => {
  expect(
    start({ KAFKA_LISTENERS: 'PLAINTEXT://:9092', KAFKA_OPTS: jaasOption('invalid') }).of('PLAINTEXT').saslJaasConfig,
  ).toBeNull()
})

test('a key that names a listener exactly is not moved to a listener with a similar name', () => {
  const { of } = start({
    KAFKA_LISTENERS: 'CLIENT_PLAIN://:9092,CLIENT://:9093',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENT:SASL_SSL,CLIENT_PLAIN:PLAINTEXT',
    KAFKA_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG: 'Plain required;',
  })
  expect([of('CLIENT', 'PLAIN').saslJaasConfig, of('CLIENT_PLAIN', 'PLAIN').saslJaasConfig]).toEqual([
    'Plain required;',
    null,
  ])
})

test("the JAAS file that Bitnami's image generates is not needed if variables define the users", () => {
  const naming = (path: string) => ({ KAFKA_OPTS: `-Djava.security.auth.login.config=${path}` })
  const generated = naming('/opt/bitnami/kafka/config/kafka_jaas.conf')
  for (const option of [generated, naming('/opt/bitnami/kafka/conf/kafka_jaas.conf')])
    expect(start({ ...USERS, ...option }).of('SASL_SSL', 'PLAIN').saslJaasConfig).toContain('user_ada="first"')
  expect(() => start(generated)).toThrow('cannot read the JAAS file')
  expect(() => start({ ...USERS, ...naming(join(root, 'own.conf')) })).toThrow('cannot read the JAAS file')
})
