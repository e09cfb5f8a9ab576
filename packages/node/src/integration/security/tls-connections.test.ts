/** Tests TLS session resumption, renegotiation and weak ciphers. */
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import type { ConnectionOptions, TLSSocket } from 'node:tls'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import type { RunningNode } from '../../assembly/node-settings.ts'
import type { NodeParts } from '../../assembly/node-parts.ts'
import { startNode } from '../../start-node.ts'
import { nodeDependencies, TestNodes } from '../../testing/test-nodes.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-tls-'))
const trusted = join(directory, 'trusted.pem')
const host = '127.0.0.1'
const { node1, ada, elsewhere } = testCertificates
const nodes = new TestNodes({
  'offsets.topic.replication.factor': '1',
  listeners: ['PLAINTEXT', 'CLOSED', 'CONTROLLER'].map((name) => `${name}://${host}:0`).join(','),
  'controller.quorum.voters': `1@${host}:0`,
  'listener.security.protocol.map': 'PLAINTEXT:SSL,CLOSED:SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.key': node1.key,
  'ssl.keystore.certificate.chain': node1.certificate,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': trusted,
  'ssl.truststore.password': '',
  'ssl.client.auth': 'requested',
  'listener.name.closed.ssl.client.auth': 'required',
  'ssl.principal.mapping.rules': 'RULE:^CN=(.*),O=Kavka$/$1/,DEFAULT',
})
let node: RunningNode
let parts: NodeParts

beforeAll(async () => {
  writeFileSync(trusted, testCaCertificate)
  const started = await startNode(nodes.settings(1), {
    ...nodeDependencies(),
    assembled: (assembled) => (parts = assembled),
  })
  if (!started.ok) throw new Error(started.error)
  node = started.value
}, 30_000)

afterAll(async () => {
  await node.stop()
  await nodes.clear()
  rmSync(directory, { recursive: true })
}, 30_000)

const AS_ADA = { key: ada.key, cert: ada.certificate }

interface Visit {
  /** The client's principal name, or null if it was rejected. */
  readonly name: string | null
  readonly isResumed: boolean
  /** The session with which the client can resume. */
  readonly session: Buffer | null
}

async function visit(listener: string, options: ConnectionOptions): Promise<Visit> {
  const socket = connect({ host, port: node.ports.get(listener)!, ca: testCaCertificate, ...options })
  const closed = new Promise<null>((resolve) => socket.once('close', () => resolve(null)))
  const session = new Promise<Buffer>((resolve) => socket.once('session', resolve))
  socket.on('error', () => {}).resume()
  const known = nameAt(listener, socket)
  const name = await Promise.race([known, closed])
  const isResumed = name !== null && socket.isSessionReused()
  const visited = {
    name,
    isResumed,
    session: name === null || isResumed ? null : await Promise.race([session, closed]),
  }
  socket.destroy()
  await closed
  return visited
}

/** Waits until the node has admitted the client. */
async function nameAt(listener: string, socket: TLSSocket): Promise<string | null> {
  const at = parts.listeners.find(({ name }) => name === listener)!
  while (!socket.destroyed) {
    const peer = [...at.peers()].find(({ connectionId }) => connectionId.includes(`:${socket.localPort}-`))
    if (peer !== undefined) return peer.session.principal.name
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  return null
}

describe.each(['TLSv1.2', 'TLSv1.3'] as const)('a %s session', (version) => {
  const only = { minVersion: version, maxVersion: version }

  test('keeps its principal when it is resumed', async () => {
    const first = await visit('PLAINTEXT', { ...only, ...AS_ADA })
    expect(first).toMatchObject({ name: 'ada', isResumed: false })
    expect(await visit('PLAINTEXT', { ...only, session: first.session! })).toMatchObject({
      name: 'ada',
      isResumed: true,
    })
  })

  test('is not valid on another listener', async () => {
    const nobody = await visit('PLAINTEXT', only)
    expect(nobody.name).toBe('ANONYMOUS')
    expect(await visit('CLOSED', { ...only, session: nobody.session! })).toMatchObject({ name: null })
    expect(await visit('CLOSED', { ...only, ...AS_ADA })).toMatchObject({ name: 'ada' })
  })

  test('cannot be resumed once its certificate is untrusted', async () => {
    const { session } = await visit('PLAINTEXT', { ...only, ...AS_ADA })
    await trust(elsewhere.certificate)
    expect(await visit('PLAINTEXT', { ...only, session: session! })).toMatchObject({
      name: 'ANONYMOUS',
      isResumed: false,
    })
    await trust(testCaCertificate)
  })
})

let changes = 0

async function trust(certificates: string): Promise<void> {
  writeFileSync(trusted, certificates)
  utimesSync(trusted, ++changes, changes)
  parts.nodeSecurity.look()
  await parts.nodeSecurity.settled
}

test('renegotiation is rejected', async () => {
  const socket = connect({ host, port: node.ports.get('PLAINTEXT')!, ca: testCaCertificate, maxVersion: 'TLSv1.2' })
  await new Promise((resolve) => socket.once('secureConnect', resolve))
  const outcome = new Promise<string>((resolve) => {
    socket.on('error', () => resolve('refused')).once('close', () => resolve('refused'))
    socket.renegotiate({}, (error) => resolve(error === null ? 'done' : 'refused'))
  })
  expect(await outcome).toBe('refused')
  socket.destroy()
})

test.each(['aNULL@SECLEVEL=0', 'eNULL@SECLEVEL=0'])(
  'ciphers without authentication or encryption are rejected: %s',
  async (ciphers) => {
    expect(await visit('PLAINTEXT', { maxVersion: 'TLSv1.2', ciphers, ...AS_ADA })).toMatchObject({ name: null })
  },
)
