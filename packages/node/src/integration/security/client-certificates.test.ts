/** Which client certificates a listener trusts, and which principals they get. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { KafkaClient } from '@kavka/client'
import { silentLogger } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { RunningNode } from '../../assembly/node-settings.ts'
import { spellingErrors } from '../../assembly/principal-spelling.ts'
import { startNode } from '../../start-node.ts'
import { nodeDependencies, TestNodes } from '../../testing/test-nodes.ts'

/**
 * A root CA signed `issuing`, `pinned` and `sibling`; `issuing` signed `ada`. The last three are self-signed and share
 * a subject.
 */
type Name = 'issuing' | 'ada' | 'pinned' | 'sibling' | 'old' | 'renewed' | 'impostor'
const entries = JSON.parse(readFileSync(join(__dirname, 'testdata/trust-anchors.json'), 'utf8')) as Record<
  Name,
  { key: string; certificate: string }
>
const JAVA_NAME = 'CN=ada,STREET=Ring 1'
const LEGACY_NAME = 'CN=ada,street=Ring 1'

describe('a listener whose trust store has no root CA', () => {
  const host = '127.0.0.1'
  const nodes = new TestNodes({
    listeners: ['PLAINTEXT', 'SSL', 'MTLS', 'CONTROLLER'].map((name) => `${name}://${host}:0`).join(','),
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,MTLS:SSL,CONTROLLER:PLAINTEXT',
    'controller.quorum.voters': `1@${host}:0`,
    'offsets.topic.replication.factor': '1',
    'ssl.keystore.key': entries.pinned.key,
    'ssl.keystore.certificate.chain': entries.pinned.certificate,
    'ssl.truststore.certificates': (['issuing', 'pinned', 'old', 'renewed'] as const)
      .map((name) => entries[name].certificate)
      .join(''),
    'ssl.client.auth': 'required',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${JAVA_NAME}`,
  })
  let node: RunningNode

  beforeAll(async () => {
    const started = await startNode(nodes.settings(1), nodeDependencies(silentLogger))
    if (!started.ok) throw new Error(started.error)
    node = started.value
  }, 30_000)

  afterAll(async () => {
    await node.stop()
    await nodes.clear()
  })

  async function as<Value>(name: Name, act: (client: KafkaClient) => Promise<Value>): Promise<Value> {
    const client = new KafkaClient({
      'bootstrap.servers': `${host}:${node.ports.get('SSL')}`,
      'security.protocol': 'SSL',
      'ssl.truststore.certificates': entries.pinned.certificate,
      'ssl.keystore.key': entries[name].key,
      'ssl.keystore.certificate.chain': entries[name].certificate,
    })
    try {
      return await act(client)
    } finally {
      client.close()
    }
  }

  /** Whether the broker responds to ApiVersions v0. */
  function isServed(name: Name): Promise<boolean> {
    const { key, certificate: cert } = entries[name]
    const socket = connect({ host, port: node.ports.get('SSL'), key, cert, rejectUnauthorized: false })
    socket.write(Buffer.from('0000000a0012000000000001ffff', 'hex'))
    return new Promise<boolean>((resolve) => {
      socket
        .on('data', () => resolve(true))
        .on('error', () => resolve(false))
        .on('close', () => resolve(false))
    }).finally(() => socket.destroy())
  }

  test.each([
    ['ada', true],
    ['pinned', true],
    ['old', true],
    ['renewed', true],
    ['sibling', false],
    ['impostor', false],
  ] as const)('serves %s: %s', async (name, expected) => {
    expect(await isServed(name)).toBe(expected)
  })

  test('shows the security protocol in the start line unless the listener is named after it', () => {
    expect(node.servingLine).toMatch(/ serving PLAINTEXT:\S+ SSL:\S+ MTLS:\S+ \(SSL\) CONTROLLER:/)
  })

  test('applies super.users on the broker and on the controller', async () => {
    const created = (name: Name): Promise<unknown> =>
      as(name, async (client) => {
        const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1 }]
        return (await client.toController('CreateTopics', { topics, timeoutMs: 10_000 })).topics[0]!.errorCode
      })
    expect([await created('old'), await created('ada')]).toEqual([ErrorCode.TOPIC_AUTHORIZATION_FAILED, ErrorCode.NONE])
  })
})

describe("a principal in OpenSSL's spelling", () => {
  const ACCESS = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  }
  const RULES = 'ssl.principal.mapping.rules'
  const CHECK = 'kavka.ssl.legacy.principal.names'
  const errorsOf = async (overrides: Record<string, string>): Promise<string[]> => {
    const nodes = new TestNodes({
      'offsets.topic.replication.factor': '1',
      'controller.quorum.voters': '1@127.0.0.1:0',
      listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      ...overrides,
    })
    const errors = spellingErrors(nodes.settings(1))
    await nodes.clear()
    return errors
  }

  test.each<[Record<string, string>, number]>([
    [{ 'super.users': `User:${LEGACY_NAME};User:CN=app#1;User:OU=dev + OU=ops;User:CN=a,GN=Ada` }, 4],
    [{ 'super.users': `User:${LEGACY_NAME}`, [CHECK]: 'false' }, 0],
    [{ 'super.users': `User:${JAVA_NAME};User:app#1;User:CN=a, OU=b;User:cn=a,ou=b;User:CN=a,EMAILADDRESS=b` }, 0],
    [{ 'super.users': 'User:app#1', [RULES]: 'RULE:^CN=([^,]+),OU=.*$/user=$1/' }, 1],
    [{ [`listener.name.ssl.${RULES}`]: 'RULE:^CN=([^,]+),street=.*$/$1/,DEFAULT' }, 1],
  ])('in the settings %j gives %i errors', async (overrides, count) => {
    expect(await errorsOf(overrides)).toHaveLength(count)
  })

  test('in an ACL stops the first start that checks it, until the ACL is deleted', async () => {
    const nodes = new TestNodes({ ...ACCESS, [CHECK]: 'false' })
    const acl = { resourceType: 2, resourceName: 'orders', principal: `User:${LEGACY_NAME}`, host: '*', operation: 3 }
    const creations = [{ ...acl, resourcePatternType: 3, permissionType: 2 }]
    const filters = [
      {
        resourceTypeFilter: 1,
        patternTypeFilter: 1,
        operation: 1,
        permissionType: 1,
        resourceNameFilter: null,
        principalFilter: null,
        hostFilter: null,
      },
    ]
    const send = async (act: (client: KafkaClient) => Promise<unknown>): Promise<void> => {
      const client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}` })
      await act(client).finally(() => client.close())
    }
    try {
      await nodes.startAll(1)
      await send((client) => client.toAnyBroker('CreateAcls', { creations }))
      await expect(nodes.restartWith(1, { [CHECK]: 'true' })).rejects.toThrow(
        `kavka acl delete 'User:${LEGACY_NAME}' --deny --operation Read --topic 'orders' --host '*'`,
      )
      await nodes.start(1, { [CHECK]: 'false' })
      await send((client) => client.toAnyBroker('DeleteAcls', { filters }))
      await nodes.restartWith(1, { [CHECK]: 'true' })
      await send((client) => client.toAnyBroker('CreateAcls', { creations }))
      await nodes.restartWith(1, {})
    } finally {
      await nodes.clear()
    }
  }, 30_000)
})
