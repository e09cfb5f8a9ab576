/** Tests a TLS listener with outdated clients, misbehaving clients and unusual certificates. */
import { connect, createServer } from 'node:net'
import type { AddressInfo, Server, Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { ConnectionOptions } from 'node:tls'
import { loadBrokerConfig, silentLogger } from '@kavka/kernel'
import { MemoryFileSystem, OddAuthority, testCaCertificate, testCertificates, VirtualScheduler } from '@kavka/testkit'
import type { OddWish } from '@kavka/testkit'
import { FailedAttempts } from '../authentication/brute-force/failed-attempts-core.ts'
import { SecuredEndpoint } from '../authentication/secured-endpoint.ts'
import { machineNet } from '../sockets/machine-net.ts'
import type { ClientSocket } from '../sockets/net.ts'
import { LOGIN_MS_MAX, PendingLogins } from './pending-logins.ts'
import { clientHello } from '../testing/client-hello.ts'
import { TlsHandshakes } from './tls-handshakes.ts'

const scheduler = new VirtualScheduler()
const pendingLogins = new PendingLogins({ scheduler })
const odd = new OddAuthority()
const { node1 } = testCertificates
let server: Server
let port: number
/** The outcome of each handshake by client port: a principal or a failure reason. */
const ends = new Map<number | undefined, string | null>()

beforeAll(async () => {
  const loaded = loadBrokerConfig(
    new Map([
      ['ssl.keystore.key', node1.key],
      ['ssl.keystore.certificate.chain', node1.certificate],
      ['ssl.client.auth', 'requested'],
      ['ssl.truststore.certificates', odd.certificate],
      ['ssl.principal.mapping.rules', 'RULE:^CN=(.*?),O=Kavka$/$1/'],
    ]),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const opened = await SecuredEndpoint.open(
    { name: 'CLIENTS', securityProtocol: 'SSL' },
    {
      scheduler,
      logger: silentLogger,
      net: machineNet,
      fs: new MemoryFileSystem({ syncDelayMs: 1 }, { scheduler }),
      configOf: () => loaded.value.config,
      stored: () => null,
      tokens: () => null,
      guesses: new FailedAttempts(),
      saltKey: Buffer.alloc(1),
    },
  )
  if (!opened.ok) throw new Error(opened.error)
  const handshakes = new TlsHandshakes(opened.value, { pendingLogins })
  const events = { accepted: () => {}, refused: () => {}, over: () => {} }
  server = createServer((socket) => {
    const { remotePort } = socket
    ends.delete(remotePort)
    handshakes.receive(socket as unknown as ClientSocket, {
      opened: (secured, certificate) => {
        const principal = opened.value.admit(certificate, '127.0.0.1', events)?.principal
        ends.set(remotePort, principal === undefined ? 'not admitted' : `${principal.type}:${principal.name}`)
        secured.on('error', () => {})
        secured.resume()
      },
      failed: (reason) => ends.set(remotePort, reason),
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  port = (server.address() as AddressInfo).port
})

afterAll(() => new Promise((resolve) => server.close(resolve)))

async function endOf({ localPort }: Socket): Promise<string | null> {
  while (!ends.has(localPort)) await new Promise((resolve) => setTimeout(resolve, 2))
  return ends.get(localPort)!
}

/**
 * An explicitly bound socket owns its port. An automatically assigned port may be shared with other connections and
 * cannot be bound again.
 */
const BOUND = { host: '127.0.0.1', localAddress: '127.0.0.1' }

async function dial(bytes: Buffer): Promise<Socket> {
  const socket = connect({ ...BOUND, port })
  socket.on('error', () => {})
  await new Promise((resolve) => socket.write(bytes, resolve))
  return socket
}

const [TLS_1_2, ECDHE_AES_128_GCM, FALLBACK] = [0x0303, 0xc02b, 0x5600]

describe('a client that offers', () => {
  test('TLS 1.2 and a modern cipher is accepted', async () => {
    const socket = await dial(clientHello({ version: TLS_1_2, ciphers: [ECDHE_AES_128_GCM] }))
    const answer = await new Promise<Buffer>((resolve) => socket.once('data', resolve))
    expect(answer.subarray(0, 6)).toEqual(Buffer.from([0x16, 3, 3, answer[3]!, answer[4]!, 2]))
    socket.destroy()
  })

  test.each([
    ['TLS 1.2 after a forced downgrade', TLS_1_2, [ECDHE_AES_128_GCM, FALLBACK], /inappropriate fallback/],
    ['TLS 1.1', 0x0302, [0xc009, 0xc02b], /unsupported protocol/],
    ['TLS 1.0', 0x0301, [0xc009, 0xc02b], /unsupported protocol/],
    ['SSL 3', 0x0300, [0xc009, 0xc02b], /version too low|unsupported protocol/],
    ['null ciphers', TLS_1_2, [0x0001, 0x0002, 0x003b, 0xc006], /no shared cipher/],
    ['anonymous ciphers', TLS_1_2, [0x0018, 0x001b, 0x0034, 0xc015, 0xc018], /no shared cipher/],
    ['export ciphers', TLS_1_2, [0x0003, 0x0006, 0x0008, 0x0014], /no shared cipher/],
    ['RC4 and DES', TLS_1_2, [0x0004, 0x0005, 0x0009, 0x000a, 0xc007, 0xc008], /no shared cipher/],
  ])('%s is rejected', async (_, version, ciphers, reason) => {
    const socket = await dial(clientHello({ version, ciphers }))
    expect(await endOf(socket)).toMatch(reason)
    socket.destroy()
  })
})

test.each([
  'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  'GET / HTTP/1.1\r\nupgrade: h2c\r\n\r\n',
  '\0\0\0\x0a\0\x12\0\0\0\0\0\0\0\0',
])('plaintext is rejected: %j', async (text) => {
  const socket = await dial(Buffer.from(text))
  expect(await endOf(socket)).toContain('SSL handshake failed')
  socket.destroy()
})

test('a silent or trickling client is closed at the authentication timeout', async () => {
  const [silent, slow] = [await dial(Buffer.alloc(0)), await dial(Buffer.from([0x16]))]
  const both = [silent, slow].map((socket) => ({
    end: endOf(socket),
    gone: new Promise((resolve) => socket.resume().once('close', resolve)),
  }))
  while (pendingLogins.size < 2) await new Promise((resolve) => setTimeout(resolve, 2))
  for (const byte of clientHello({ version: TLS_1_2, ciphers: [ECDHE_AES_128_GCM] }).subarray(1, 4)) {
    await scheduler.advance(LOGIN_MS_MAX / 4)
    slow.write(Buffer.from([byte]))
  }
  expect(pendingLogins.size).toBe(2)
  await scheduler.advance(LOGIN_MS_MAX / 4)
  await Promise.all(both.map(({ gone }) => gone))
  expect(await Promise.all(both.map(({ end }) => end))).toEqual(
    Array.from({ length: 2 }, () => `not authenticated within ${LOGIN_MS_MAX} ms`),
  )
  expect(pendingLogins.size).toBe(0)
})

test('garbage after the handshake closes the connection', async () => {
  const wire = connect(port, '127.0.0.1')
  const socket = connectTls({ socket: wire, ca: testCaCertificate, servername: 'localhost' })
  socket.on('error', () => {}).resume()
  await new Promise((resolve) => socket.once('secureConnect', resolve))
  expect(await endOf(wire)).toBe('User:ANONYMOUS')
  const gone = new Promise((resolve) => wire.once('close', resolve))
  wire.write(Buffer.concat([Buffer.from([0x17, 3, 3, 0, 64]), Buffer.alloc(64, 1)]))
  await gone
})

test('a reconnect from the same port is a separate connection, even if it is seen before the old one closes', async () => {
  const first = await dial(Buffer.alloc(0))
  while (pendingLogins.size < 1) await new Promise((resolve) => setTimeout(resolve, 2))
  const { localPort } = first
  // After accepting a connection, the server checks for the next one before it handles other events.
  const second = new Promise<Socket>((resolve) =>
    server.once('connection', () => {
      first.resetAndDestroy()
      resolve(connectTls({ ...BOUND, port, localPort: localPort!, ca: testCaCertificate } as ConnectionOptions))
    }),
  )
  const between = await dial(Buffer.alloc(0))
  const secured = await second
  const ended = new Promise((resolve) => {
    secured
      .on('error', () => {})
      .once('close', () => resolve('rejected'))
      .once('secureConnect', () => resolve('let in'))
  })
  expect(await ended).toBe('let in')
  secured.destroy()
  between.destroy()
  for (let looks = 0; pendingLogins.size > 0 && looks < 500; looks++)
    await new Promise((resolve) => setTimeout(resolve, 2))
  expect(pendingLogins.size).toBe(0)
})

interface Visit {
  readonly end: string | null
  readonly protocol: string | false | null
  /** The session ticket, or empty if the client was rejected. */
  readonly ticket: Buffer
}

async function visit(options: ConnectionOptions): Promise<Visit> {
  const socket = connectTls({ port, host: '127.0.0.1', ca: testCaCertificate, ...options })
  const ticket = new Promise<Buffer>((resolve) =>
    socket.once('session', resolve).once('close', () => resolve(Buffer.alloc(0))),
  )
  socket.on('error', () => {}).resume()
  await new Promise((resolve) => socket.once('connect', resolve))
  const end = await endOf(socket)
  const visited = { end, protocol: socket.alpnProtocol, ticket: await ticket }
  socket.destroy()
  return visited
}

test.each([
  [['h2'], { end: 'User:ANONYMOUS', protocol: 'h2' }],
  [['http/1.1', 'h2'], { end: 'User:ANONYMOUS', protocol: 'h2' }],
  [[], { end: 'User:ANONYMOUS', protocol: false }],
  [['http/1.1'], { end: expect.stringContaining('no application protocol') as string }],
])('a client that offers the ALPN protocols %j', async (protocols, expected) => {
  expect(await visit(protocols.length === 0 ? {} : { ALPNProtocols: protocols })).toMatchObject(expected)
})

test('early data (0-RTT) is not offered, because it can be replayed', async () => {
  const { ticket } = await visit({ minVersion: 'TLSv1.3' })
  // Skips the prefix that Node adds to OpenSSL's session data.
  const fields = tagsIn(ticket.subarray(ticket.indexOf(Buffer.from([0x30, 0x82]))))
  expect(fields).toContain(TIME)
  expect(fields).not.toContain(MAX_EARLY_DATA)
})

/** Fields 1 and 15 of an OpenSSL session. Field 15 is omitted when its value is 0. */
const [TIME, MAX_EARLY_DATA] = [0xa1, 0xaf]

/** Returns the tags of the fields in a DER sequence. */
function tagsIn(sequence: Buffer): number[] {
  const tags: number[] = []
  for (let at = contentOf(sequence, 0).start; at < sequence.length; at = contentOf(sequence, at).end)
    tags.push(sequence[at]!)
  return tags
}

function contentOf(bytes: Buffer, at: number): { readonly start: number; readonly end: number } {
  const first = bytes[at + 1]!
  const more = first < 0x80 ? 0 : first & 0x7f
  const start = at + 2 + more
  return { start, end: start + (more === 0 ? first : bytes.readUIntBE(at + 2, more)) }
}

describe('a certificate', () => {
  const names = (count: number, nameAt: (index: number) => string): string[] =>
    Array.from({ length: count }, (_, index) => nameAt(index))

  test.each<[string, OddWish, string | RegExp]>([
    ['as any other', { commonName: 'ada' }, 'User:ada'],
    ['of ten thousand names', { commonName: 'ada', dnsNames: names(10_000, (index) => `h${index}`) }, 'User:ada'],
    [
      'of ten thousand long names',
      { commonName: 'ada', dnsNames: names(10_000, (index) => `host-${index}.example`) },
      /excessive message size/,
    ],
    ['whose name contains a NUL', { commonName: 'admin\0.example' }, String.raw`User:admin\00.example`],
    ['whose name contains another attribute', { commonName: 'admin,O=Kavka' }, String.raw`User:admin\,O\=Kavka`],
    // Java's spelling keeps the line break, which the dot of a mapping rule does not match.
    ['whose name contains a line break', { commonName: 'ada\nCN=admin' }, /^not admitted$/],
    [
      'that names a host like a node',
      { commonName: 'ada', dnsNames: ['x, URI:kavka:node:1, y', 'kavka:node:1'] },
      'User:ada',
    ],
  ])('%s', async (_, wish, end) => {
    const { key, certificate: cert } = odd.issue(wish)
    expect((await visit({ key, cert })).end).toMatch(end)
  })
})
