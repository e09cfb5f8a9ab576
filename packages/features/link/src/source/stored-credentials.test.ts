import { emptyImage, FORMAT_FEATURE } from '@kavka/controller'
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

function node(level: number, secret: string, alternate: string | null = null) {
  const features = new Map([[FORMAT_FEATURE.name, level]])
  const config = { kavkaClusterSecret: secret, kavkaClusterAlternateSecret: alternate } as BrokerConfig
  return { random: systemRandom, image: () => ({ ...emptyImage, features }), config: () => config }
}

test('either secret of a rotation decrypts the credentials, and only for their link', () => {
  const stored = withEncryptedCredentials(node(5, 'old', 'new'), LINK)
  expect(propertiesOf(stored)).toEqual({ 'bootstrap.servers': 'old:9092' })
  for (const secret of ['old', 'new']) expect(decryptedProperties(node(5, secret), stored)).toEqual(PROPERTIES)
  expect(decryptedProperties(node(5, 'old'), { ...stored, linkId: 'second' } as LinkRecord)).toBeNull()
  expect(withEncryptedCredentials(node(5, 'new', 'old'), stored)).toBe(stored)
})

test('a node without the secret leaves the credentials as they are', () => {
  const stored = withEncryptedCredentials(node(5, 'old'), LINK)
  expect(withEncryptedCredentials(node(5, 'other'), stored)).toBe(stored)
})

test('a cluster that can still roll back to 0.4.0 encrypts nothing', () => {
  expect(withEncryptedCredentials(node(4, 'old'), LINK)).toBe(LINK)
})
