/** Server certificates that only appear to match the host name, and rejected client certificates. */
import { once } from 'node:events'
import { connect, createServer as createTcpServer } from 'node:net'
import { createServer } from 'node:tls'
import type { AddressInfo } from 'node:net'
import { OddAuthority, strictCertificates } from '@kavka/testkit'
import { KafkaClient } from '../../cluster/kafka-client.ts'
import { loadClientConfig } from '../../config/load-config.ts'
import { AuthenticationError } from '../../errors.ts'
import { ClientTls } from './client-tls.ts'

const odd = new OddAuthority()

test.each([
  ['rejects a name with an embedded NUL', ['localhost\0.example']],
  ['rejects a name that embeds a second name', ['x, DNS:localhost']],
  ['rejects a bare wildcard', ['*']],
  ['rejects 10,000 non-matching names', Array.from({ length: 10_000 }, (_, index) => `h${index}`)],
])('%s', async (_, dnsNames) => {
  const { key, certificate: cert } = odd.issue({ commonName: 'localhost', dnsNames })
  const server = createServer({ key, cert })
  await new Promise<void>((resolve) => server.listen(0, 'localhost', resolve))
  const client = new KafkaClient({
    'bootstrap.servers': `localhost:${(server.address() as AddressInfo).port}`,
    'security.protocol': 'SSL',
    'ssl.truststore.certificates': odd.certificate,
  })
  const outcome: unknown = await client.refresh([]).catch((error: unknown) => error)
  client.close()
  server.close()
  expect(outcome).toBeInstanceOf(AuthenticationError)
  expect((outcome as Error).message).toContain('its certificate is for')
})

test.each([
  ['broker-0.kafka', { dnsNames: ['*.kafka'] }, true],
  ['Broker-0.kafka.', { dnsNames: ['other', '*.KAFKA'] }, true],
  ['broker-0.kafka', { commonName: '*.kafka' }, true],
  ['broker-0.kafka', { commonName: '*.kafka', dnsNames: ['other'] }, false],
  ['broker-0.kafka', { dnsNames: ['x, DNS:*.kafka, DNS:y'] }, false],
  ['broker-0.other', { dnsNames: ['*.kafka'] }, false],
  ['a.broker-0.kafka', { dnsNames: ['*.kafka'] }, false],
  ['kafka', { dnsNames: ['*.kafka'] }, false],
])('under a trust store, %s matches %j: %s', async (host, names, isAccepted) => {
  const { key, certificate: cert } = odd.issue({ commonName: 'broker', ...names })
  await using server = createServer({ key, cert }, (socket) => socket.on('error', () => socket.destroy()).resume())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const properties = { 'bootstrap.servers': 'unused:1', 'ssl.truststore.certificates': odd.certificate }
  const plain = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const socket = await new ClientTls(loadClientConfig(properties)).begin(plain, host)
  const outcome = await once(socket, 'secureConnect').then(
    () => 'accepted',
    ({ code }: NodeJS.ErrnoException) => code,
  )
  socket.destroy()
  expect(outcome).toBe(isAccepted ? 'accepted' : 'ERR_TLS_CERT_ALTNAME_INVALID')
})

test.each([
  ['expired', 'the client certificate has expired'],
  ['welcome', 'the broker may not trust the client certificate'],
] as const)("explains Java's alert certificate_unknown for the certificate %s", async (name, cause) => {
  const alert = Buffer.from('1503030002022e', 'hex')
  const server = createTcpServer((socket) =>
    socket.on('error', () => socket.destroy()).once('data', () => socket.end(alert)),
  )
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const client = new KafkaClient({
    'bootstrap.servers': `127.0.0.1:${(server.address() as AddressInfo).port}`,
    'security.protocol': 'SSL',
    'ssl.keystore.key': strictCertificates[name].key,
    'ssl.keystore.certificate.chain': strictCertificates[name].certificate,
  })
  const outcome: unknown = await client.refresh([]).catch((error: unknown) => error)
  client.close()
  server.close()
  expect((outcome as Error).message).toContain(`rejected the client certificate: ${cause}`)
})
