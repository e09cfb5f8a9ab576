/** Tests that a password change or a deletion ends every way in with the former password, or names the rest. */
import { deleteUser, describeUser, KafkaClient, setUserPassword } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { SCRAM_SHA_256, SCRAM_SHA_512 } from '@kavka/controller'
import { saltedPassword } from '@kavka/security'
import { TestNodes } from '../../testing/test-nodes.ts'

const PLAIN_SETTING = 'listener.name.plaintext.plain.sasl.jaas.config'
const nodes = new TestNodes({
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.jaas.config':
    'ScramLoginModule required username="broker" password="shared" user_admin="admin" user_ada="old" user_bob="old" user_eve="old";',
  [PLAIN_SETTING]: 'PlainLoginModule required user_pat="old";',
  'connection.failed.authentication.delay.ms': '0',
})
let admin: KafkaClient

beforeAll(async () => {
  await nodes.startAll(1)
  admin = clientOf('admin', 'admin', 'SCRAM-SHA-512')
}, 60_000)

afterAll(async () => {
  admin.close()
  await nodes.clear()
}, 30_000)

function clientOf(user: string, password: string, mechanism: string): KafkaClient {
  return new KafkaClient({
    'bootstrap.servers': `127.0.0.1:${nodes.nodes.get(1)!.port}`,
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `ScramLoginModule required username="${user}" password="${password}";`,
  })
}

/** Returns the SCRAM mechanisms that accept the password. */
async function opens(user: string, password: string): Promise<string[]> {
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512'].map(async (mechanism) => {
    const client = clientOf(user, password, mechanism)
    const found = await client.refresh().then(
      () => [mechanism],
      () => [],
    )
    client.close()
    return found
  })
  return (await Promise.all(mechanisms)).flat()
}

/** Sets one credential, as `kafka-configs` does. */
async function setSha512(name: string, password: string): Promise<void> {
  const derivation = { salt: Buffer.from('salt'), iterations: 4_096 }
  const salted = await saltedPassword('SCRAM-SHA-512', password, derivation)
  const upsertions = [{ name, mechanism: SCRAM_SHA_512, ...derivation, saltedPassword: salted }]
  await admin.toController('AlterUserScramCredentials', { upsertions })
}

const change = async (user: string, password: string): Promise<unknown> =>
  setUserPassword(admin, await describeUser(admin, user), { password, mechanisms: ['SCRAM-SHA-512'] })

test('a stored credential with another password ends the static password for all mechanisms', async () => {
  await setSha512('ada', 'old')
  expect(await opens('ada', 'old')).toEqual(['SCRAM-SHA-256', 'SCRAM-SHA-512'])
  await setSha512('ada', 'new')
  expect(await opens('ada', 'old')).toEqual([])
})

test('a password change covers the mechanisms of the static password', async () => {
  await change('bob', 'new')
  expect([await opens('bob', 'old'), await opens('bob', 'new')]).toEqual([[], ['SCRAM-SHA-256', 'SCRAM-SHA-512']])
})

test('a deletion that would make the static password valid again is rejected', async () => {
  await change('eve', 'new')
  await expect(deleteUser(admin, 'eve')).rejects.toThrow('it is defined in sasl.jaas.config of node 1')
  const codes: number[] = []
  for (const mechanism of [SCRAM_SHA_256, SCRAM_SHA_512]) {
    const { results } = await admin.toController('AlterUserScramCredentials', {
      deletions: [{ name: 'eve', mechanism }],
    })
    codes.push(...results.map(({ errorCode }) => errorCode))
  }
  expect(codes).toEqual([ErrorCode.NONE, ErrorCode.POLICY_VIOLATION])
  expect(await opens('eve', 'old')).toEqual([])
})

test('a change fails with the name of the setting if a PLAIN password stays valid', async () => {
  await change('pat', 'old')
  await change('pat', 'old')
  await expect(change('pat', 'new')).rejects.toThrow(`still valid: it is defined in ${PLAIN_SETTING} of node 1`)
})

test('a change fails if the former password still authenticates nodes', async () => {
  await expect(change('broker', 'new')).rejects.toThrow('give them a kavka.cluster.secret')
})

test('a user without a static password is deleted', async () => {
  await change('zoe', 'new')
  await deleteUser(admin, 'zoe')
  expect(await opens('zoe', 'new')).toEqual([])
})
