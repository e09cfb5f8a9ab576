import { layoutOf, loadBrokerConfig } from '@kavka/kernel'
import { clusterSecretsOf, saltKeyOf } from './cluster-secret.ts'

function nodeWith(settings: Readonly<Record<string, string>>): Parameters<typeof saltKeyOf> {
  const loaded = loadBrokerConfig(new Map(Object.entries(settings)))
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  const layout = layoutOf(loaded.value.config, 'here')
  if (!layout.ok) throw new Error(JSON.stringify(layout.error))
  return [layout.value, () => loaded.value.config]
}

function keyOfNode(settings: Readonly<Record<string, string>>): string {
  return saltKeyOf(...nodeWith(settings)).toString('hex')
}

test('the alternate secret is the second choice on all listeners, and is never the only one', () => {
  const [first, second] = ['sixteen characters', 'sixteen other characters']
  const secretsOf = (secret: string | null, alternate: string): unknown =>
    clusterSecretsOf(
      ...nodeWith({
        ...(secret === null ? {} : { 'kavka.cluster.secret': secret }),
        'kavka.cluster.alternate.secret': alternate,
      }),
    )
  expect(secretsOf(first, second)).toMatchObject({
    value: { ofBrokers: [first, second], ofControllers: [first, second] },
  })
  expect(secretsOf(first, 'short')).toMatchObject({ error: expect.stringContaining('alternate.secret has less than') })
  expect(secretsOf(null, second)).toMatchObject({ error: expect.stringContaining('has no effect') })
})

test('the salt key is derived from the cluster secret, never from an inter-broker password, which salts would expose to guessing', () => {
  const secured = { 'kavka.cluster.secret': 'sixteen characters' }
  expect(keyOfNode(secured)).toBe(keyOfNode(secured))
  const written = {
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'security.inter.broker.protocol': 'SASL_PLAINTEXT',
    listeners: 'SASL_PLAINTEXT://:9092',
    'sasl.jaas.config': 'PlainLoginModule required username="broker" password="short";',
  }
  expect(keyOfNode(written)).not.toBe(keyOfNode(written))
})
