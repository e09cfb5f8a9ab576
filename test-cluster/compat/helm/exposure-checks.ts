/** The chart exposes neither a secret nor an unauthenticated listener by itself. */
import { brokerConfigKeys } from '@kavka/kernel'
import { same } from '../check.ts'
import { template } from './helm.ts'

/** Kafka hides these like passwords, but every client receives them. */
const CERTIFICATES = ['ssl.keystore.certificate.chain', 'ssl.truststore.certificates']
const PROTOCOLS = 'listener.security.protocol.map'

export function checkSecretSettings(): void {
  const declared = Object.values(brokerConfigKeys)
    .filter(({ name, type }) => type === 'PASSWORD' && !CERTIFICATES.includes(name))
    .map(({ name }) => [name, 'ada:hunter2'] as const)
  for (const [key, value] of [
    ...declared,
    ['listener.name.external.ssl.key.password', 1234],
    ['listener.name.external.plain.sasl.jaas.config', 'PlainLoginModule required user_a="${env:A}" user_b="hunter2";'],
    ['kavka.http.users', 'a:${env:A},b:hunter2'],
    ['kavka.bucket.url', 's3://id:hunter2@logs'],
  ] as const) {
    const { ok, text } = render({ config: { [key]: value } })
    same([ok, text.includes(`config.${key} cannot be set`), text.includes('hunter2')], [false, true, false], text)
  }
  const { ok, text } = render({
    config: {
      'ssl.key.password': '${file:/etc/kavka/secrets/tls/passwords:key}',
      'kavka.http.users': 'a:${env:A}, b:${env:B}',
      'sasl.jaas.config': 'ScramLoginModule required username="admin" password="${env:ADMIN}";',
      'listener.name.external.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
    },
  })
  same(ok, true, `settings without a secret are accepted: ${text}`)
}

export function checkExternalListener(): void {
  const external = { enabled: true, addresses: ['a:1', 'b:2', 'c:3'] }
  const mtls = { [PROTOCOLS]: 'PLAINTEXT:SSL,EXTERNAL:SSL', 'ssl.client.auth': 'required' }
  const sasl = { [PROTOCOLS]: 'PLAINTEXT:PLAINTEXT,EXTERNAL:SASL_SSL' }
  for (const [values, isAccepted] of [
    [{}, false],
    [{ envFrom: [{ secretRef: { name: 'passwords' } }] }, false],
    [{ config: { [PROTOCOLS]: 'PLAINTEXT:SASL_SSL,EXTERNAL:PLAINTEXT' } }, false],
    [{ config: { ...mtls, 'listener.name.external.ssl.client.auth': 'requested' } }, false],
    [{ config: { ...sasl, 'kavka.security.transition': true } }, false],
    [{ config: sasl, env: [{ name: 'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP', value: 'EXTERNAL:SSL' }] }, false],
    [{ security: { enabled: true, transition: true } }, false],
    [{ security: { enabled: true } }, true],
    [{ config: sasl }, true],
    [{ config: mtls }, true],
    [{ external: { ...external, allowAnonymous: true } }, true],
  ] as const) {
    const { ok, text } = render({ external, ...values })
    same([ok, text.includes('external.allowAnonymous=true')], [isAccepted, !isAccepted], JSON.stringify(values))
  }
}

function render(values: object): ReturnType<typeof template> {
  return template('shop', ...Object.entries(values).map(([key, value]) => `--set-json=${key}=${JSON.stringify(value)}`))
}
