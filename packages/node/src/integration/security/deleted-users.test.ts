/** Tests that deleting a user ends the access that the user already has. */
import {
  BrokerConnection,
  deleteUser,
  describeUser,
  KafkaClient,
  loadClientConfig,
  securityOf,
  setUserPassword,
} from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { TestNodes } from '../../testing/test-nodes.ts'

const nodes = new TestNodes({
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'kavka.cluster.secret': 'the nodes know it, and nobody else',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
  'sasl.jaas.config': 'ScramLoginModule required username="admin" password="first";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ada;User:bob;User:eve',
  'connection.failed.authentication.delay.ms': '0',
})
let admin: KafkaClient

beforeAll(async () => {
  await nodes.startAll(1)
  admin = new KafkaClient(settingsOf(loginOf('admin')))
}, 60_000)

afterAll(async () => {
  admin.close()
  await nodes.clear()
}, 30_000)

const loginOf = (user: string): string => `username="${user}" password="first"`

function settingsOf(login: string): Record<string, string> {
  return {
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'SCRAM-SHA-256',
    'sasl.jaas.config': `ScramLoginModule required ${login};`,
  }
}

function connect(login: string): Promise<BrokerConnection> {
  const security = securityOf(loadClientConfig(settingsOf(login)))
  const options = { clientId: 'test', requestTimeoutMs: 60_000, setupTimeoutMs: 10_000, security }
  return BrokerConnection.open({ host: '127.0.0.1', port: nodes.nodes.get(1)!.port }, options, systemScheduler)
}

async function setPassword(user: string, password = 'first'): Promise<void> {
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
  await setUserPassword(admin, await describeUser(admin, user), { password, mechanisms })
}

async function tokenLogin(requester: BrokerConnection, owner: string): Promise<string> {
  const request = { ownerPrincipalType: 'User', ownerPrincipalName: owner, renewers: [], maxLifetimeMs: -1 }
  const { tokenId, hmac } = await requester.request('CreateDelegationToken', request)
  return `username="${tokenId}" password="${hmac.toString('base64')}" tokenauth="true"`
}

test("a deletion closes the user's connections and revokes its tokens, and a password change does not", async () => {
  await admin.toController('CreateTopics', {
    topics: [{ name: 'orders', numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 30_000,
  })
  for (const user of ['ada', 'bob']) await setPassword(user)
  const [ada, consumer, bob] = await Promise.all([
    connect(loginOf('ada')),
    connect(loginOf('ada')),
    connect(loginOf('bob')),
  ])
  const revoked = [await tokenLogin(bob, 'ada'), await tokenLogin(ada, 'bob')]
  const idle = [ada, ...(await Promise.all(revoked.map(connect)))]
  const kept = [bob, await connect(await tokenLogin(bob, 'bob'))]
  const topics = [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000 }] }]
  const parked = consumer
    .requestInVersion('Fetch', 12, { maxWaitMs: 20_000, minBytes: 1, topics })
    .catch(() => 'closed')

  await setPassword('bob', 'second')
  await deleteUser(admin, 'ada')
  // A new user with the same name inherits nothing.
  await setPassword('ada')

  expect(await parked).toBe('closed')
  expect(idle.map(({ isOpen }) => isOpen)).toEqual([false, false, false])
  for (const login of revoked) await expect(connect(login)).rejects.toThrow('Authentication failed')
  for (const connection of kept) {
    expect((await connection.request('Metadata', { topics: [] })).brokers).toHaveLength(1)
    connection.close()
  }
}, 30_000)

test('a user that deletes itself receives the response', async () => {
  await setPassword('eve')
  const eve = new KafkaClient(settingsOf(loginOf('eve')))
  await deleteUser(eve, 'eve').finally(() => eve.close())
  expect((await describeUser(admin, 'eve')).credentials).toEqual([])
})
