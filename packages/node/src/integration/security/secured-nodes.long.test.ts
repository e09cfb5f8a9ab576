/** Tests inter-node authentication with a cluster secret and with TLS, including impostors. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkServerIdentity, connect as connectTls, createSecureContext } from 'node:tls'
import { KafkaClient, Producer } from '@kavka/client'
import { VoterDirectory } from '@kavka/controller'
import { silentLogger, systemScheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { credentialsBy, GrpcQuorumPeers, TcpLivenessProbe } from '@kavka/transport'
import type { NodeSecurity } from '@kavka/transport'
import { greet } from '@kavka/security'
import { testCaCertificate, testCertificates } from '@kavka/testkit'
import { FREE_FAILURES } from '@kavka/network'
import { TestNodes } from '../../testing/test-nodes.ts'

const SECRET = 'the nodes know it, and nobody else'
const { key, certificate } = testCertificates.node1
const nodes = new TestNodes({
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
  'kavka.cluster.secret': SECRET,
  'ssl.keystore.key': key,
  'ssl.keystore.certificate.chain': certificate,
  'ssl.truststore.certificates': testCaCertificate,
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'sasl.jaas.config': 'ScramLoginModule required username="admin" password="first";',
})

beforeAll(() => nodes.startAll(3), 60_000)
afterAll(() => nodes.clear(), 30_000)

const client = (): Record<string, string> => ({
  'bootstrap.servers': Array.from(nodes.nodes.values(), ({ port }) => `127.0.0.1:${port}`).join(','),
  'security.protocol': 'SASL_SSL',
  'ssl.truststore.certificates': testCaCertificate,
  'sasl.mechanism': 'SCRAM-SHA-256',
  'sasl.jaas.config': 'ScramLoginModule required username="admin" password="first";',
})

test('records reach every replica, transactions too', async () => {
  const admin = new KafkaClient(client())
  const topics = [
    { name: 'orders', numPartitions: 1, replicationFactor: 3, configs: [{ name: 'min.insync.replicas', value: '3' }] },
  ]
  const {
    topics: [created],
  } = await admin.toController('CreateTopics', { topics, timeoutMs: 30_000 })
  expect(created!.errorCode).toBe(0)
  const producer = new Producer({ ...client(), 'transactional.id': 'till' })
  await producer.initTransactions()
  producer.beginTransaction()
  const { offset } = await producer.send({ topic: 'orders', key: null, value: Buffer.alloc(200_000, 1) })
  await producer.commitTransaction()
  expect(offset).toBe(0)
  await producer.close()
  admin.close()
}, 60_000)

test('a delegation token authenticates as its owner until it is expired', async () => {
  const admin = new KafkaClient(client())
  const { tokenId, hmac, principalName } = await admin.toAnyBroker('CreateDelegationToken', {
    renewers: [],
    maxLifetimeMs: -1,
  })
  expect(principalName).toBe('admin')
  const { tokens } = await admin.toAnyBroker('DescribeDelegationToken', { owners: null }, { errorOf: () => 0 })
  expect(tokens.every((token) => token.hmac.equals(hmac))).toBe(true)
  const jaas = `ScramLoginModule required username="${tokenId}" password="${hmac.toString('base64')}" tokenauth="true";`
  /**
   * Creates a client that authenticates with the token, and returns the result of a request that only the token's owner
   * may send.
   */
  const outcome = async (): Promise<string> => {
    const borrower = new KafkaClient({ ...client(), 'sasl.jaas.config': jaas })
    const failure = await borrower.toAnyBroker('DescribeDelegationToken', { owners: null }).then(
      () => 'answered',
      (error: Error) => error.message,
    )
    borrower.close()
    return failure
  }
  // The token reaches the node through the metadata.
  await until(async () => (await outcome()).includes('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'))
  const { expiryTimestampMs } = await admin.toAnyBroker('RenewDelegationToken', { hmac, renewPeriodMs: 60_000 })
  expect(expiryTimestampMs).toBeLessThan(systemScheduler.wallMs() + 61_000)
  await admin.toAnyBroker('ExpireDelegationToken', { hmac, expiryTimePeriodMs: -1 })
  await until(async () => (await outcome()).includes('invalid credentials'))
  admin.close()
}, 30_000)

async function until(holds: () => Promise<boolean>): Promise<void> {
  while (!(await holds())) await new Promise((resolve) => setTimeout(resolve, 50))
}

test('without a secret, nodes are identified by their certificates', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kavka-certificates-'))
  for (const node of ['node1', 'node2'] as const)
    writeFileSync(join(directory, `${node}.pem`), Object.values(testCertificates[node]).join('\n'))
  const settings = {
    'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:SSL',
    'ssl.client.auth': 'required',
    'ssl.keystore.location': join(directory, 'node{node}.pem'),
    'ssl.truststore.certificates': testCaCertificate,
  }
  const pair = new TestNodes(settings)
  // Electing a leader needs both nodes.
  await pair.startAll(2)
  const port = pair.nodes.get(1)!.controllerPort
  const showing = (which: keyof typeof testCertificates): Partial<NodeSecurity> => {
    const { key: own, certificate: cert } = testCertificates[which]
    return { tls: { context: createSecureContext({ ca: testCaCertificate, key: own, cert }), checkServerIdentity } }
  }
  expect(await asNode(2, showing('node2'), port)).toBe('accepted')
  // The cases are a certificate of another node, a client certificate, a certificate from another CA, an expired
  // certificate, and no certificate.
  const others = [
    asNode(3, showing('node2'), port),
    ...(['ada', 'impostor', 'expired'] as const).map((which) => asNode(2, showing(which), port)),
    asNode(2, {}, port),
  ]
  expect(await Promise.all(others)).toEqual(others.map(() => 'rejected'))
  await pair.clear()
  rmSync(directory, { recursive: true })
}, 60_000)

/** Calls the controller of node 1 as a cluster node would, and returns the outcome. */
async function asNode(
  nodeId: number,
  security: Partial<NodeSecurity>,
  port = nodes.nodes.get(1)!.controllerPort,
): Promise<'accepted' | 'rejected'> {
  const address = { host: '127.0.0.1', port }
  let attempts = 0
  let tell: (outcome: 'accepted' | 'rejected') => void
  const outcome = new Promise<'accepted' | 'rejected'>((resolve) => (tell = resolve))
  const peers = new GrpcQuorumPeers(
    {
      clusterId: '4L6g3nShT-eMCtK--X86sw',
      nodeId: nodeId as NodeId,
      voters: new VoterDirectory(new Map([[1 as NodeId, address]])),
    },
    {
      scheduler: systemScheduler,
      logger: silentLogger,
      probe: new TcpLivenessProbe({}, { scheduler: systemScheduler }),
      credentialsOf: credentialsBy(() => {
        if (++attempts === 3) tell('rejected')
        return { tls: { context: trusting, checkServerIdentity }, greet: null, failed: () => {}, ...security }
      }),
    },
    { receive: () => {}, peerReachable: () => tell('accepted'), peerUnreachable: () => {} },
  )
  peers.start()
  try {
    return await outcome
  } finally {
    peers.stop()
  }
}

const trusting = createSecureContext({ ca: testCaCertificate })

test('a peer with the secret can act only as the node that it authenticated as', async () => {
  const proves =
    (nodeId: number, secret: string): NodeSecurity['greet'] =>
    (socket) =>
      greet(socket, { nodeId, secret })
  expect(await asNode(2, { greet: proves(2, SECRET) })).toBe('accepted')
  expect(await asNode(2, { greet: proves(3, SECRET) })).toBe('rejected')
  expect(await asNode(2, { greet: proves(2, 'a good guess, but wrong') })).toBe('rejected')
  expect(await asNode(2, {})).toBe('rejected')
  expect(await asNode(2, { tls: null })).toBe('rejected')
}, 30_000)

test('guessing the secret is throttled with increasing delays', async () => {
  const guess = async (): Promise<string> => {
    const socket = connectTls({
      host: '127.0.0.1',
      port: nodes.nodes.get(1)!.controllerPort,
      ca: testCaCertificate,
      checkServerIdentity: () => undefined,
    })
    await new Promise((resolve) => socket.once('secureConnect', resolve))
    const outcome = await greet(socket, { nodeId: 4, secret: 'a guess' }).then(() => 'known', String)
    socket.destroy()
    return outcome
  }
  for (let guesses = 0; guesses <= FREE_FAILURES; guesses++) await guess()
  const startMs = performance.now()
  expect(await guess()).toContain('compare kavka.cluster.secret')
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(199)
}, 30_000)

test('a plaintext handshake on a TLS listener reveals nothing', async () => {
  const socket = connect(nodes.nodes.get(1)!.port, '127.0.0.1')
  socket.write('KVKN\0\u0010n,,n=node-2,r=ab')
  const heard: Buffer[] = []
  socket.on('data', (bytes: Buffer) => heard.push(bytes)).on('error', () => {})
  await new Promise((resolve) => socket.once('close', resolve))
  expect(Buffer.concat(heard).toString('latin1')).not.toContain('r=')
})
