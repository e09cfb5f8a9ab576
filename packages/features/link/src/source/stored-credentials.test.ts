import { systemRandom } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import type { LinkRecord } from '@kavka/protocol'
import { decryptedProperties, propertiesOf, storedProperty, withEncryptedCredentials } from './stored-credentials.ts'

const PROPERTIES = {
  'bootstrap.servers': 'old:9092',
  'sasl.jaas.config': 'hunter2',
  'ssl.keystore.key': 'k'.repeat(40_000),
}
const properties = Object.entries(PROPERTIES).map(([name, value]) => storedProperty(name, value))
const LINK = { linkId: 'first', properties } as unknown as LinkRecord

function node(secret: string, alternate: string | null = null) {
  const config = { kavkaClusterSecret: secret, kavkaClusterAlternateSecret: alternate } as BrokerConfig
  return { random: systemRandom, config: () => config }
}

test('either secret of a rotation decrypts the credentials, and only for their link', () => {
  const stored = withEncryptedCredentials(node('old', 'new'), LINK)
  expect(propertiesOf(stored)).toEqual({ 'bootstrap.servers': 'old:9092' })
  for (const secret of ['old', 'new']) expect(decryptedProperties(node(secret), stored)).toEqual(PROPERTIES)
  expect(decryptedProperties(node('old'), { ...stored, linkId: 'second' } as LinkRecord)).toBeNull()
  expect(withEncryptedCredentials(node('new', 'old'), stored)).toBe(stored)
})

test('a node without the secret leaves the credentials as they are', () => {
  const stored = withEncryptedCredentials(node('old'), LINK)
  expect(withEncryptedCredentials(node('other'), stored)).toBe(stored)
})
