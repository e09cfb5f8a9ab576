/**
 * Encrypts the credentials of a link's source in the metadata log. The link stores them once for each cluster secret,
 * so that every node can read them during a rotation.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto'
import { clientKeys } from '@kavka/client'
import { rowsOf } from '@kavka/kernel'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'

type Properties = Record<string, string>
type Ports = Pick<LinkPorts, 'config' | 'random'>

/** The value is the Base64 of a salt, an AES-256-GCM tag, and the encrypted JSON of the secret properties. */
const ENCRYPTED = 'kavka.encrypted.credentials'
const SALT_BYTES = 32
const TAG_BYTES = 16
const KEY_BYTES = 32
const NONCE_BYTES = 12
const SECRET_NAMES = new Set(rowsOf(clientKeys).flatMap(([, { name, type }]) => (type === 'PASSWORD' ? name : [])))
const PIECE = /[^]{1,8000}/gu

export function storedProperty(name: string, value: string): LinkRecord['properties'][number] {
  return { name, pieces: value.match(PIECE) ?? [] }
}

/** The stored properties, without the encrypted ones. */
export function propertiesOf({ properties }: LinkRecord): Properties {
  const plain = properties.filter(({ name }) => name !== ENCRYPTED)
  return Object.fromEntries(plain.map(({ name, pieces }) => [name, pieces.join('')]))
}

/** Null if no secret of this node decrypts the credentials. */
export function decryptedProperties(ports: Ports, link: LinkRecord): Properties | null {
  if (ciphertextsOf(link).length === 0) return propertiesOf(link)
  const credentials = secretsOf(ports)
    .map((secret) => decrypt(link, secret))
    .find((one) => one !== null)
  return credentials === undefined ? null : { ...propertiesOf(link), ...credentials }
}

/** Returns `link` itself unless this node can encrypt its credentials with other secrets than the stored ones. */
export function withEncryptedCredentials(ports: Ports, link: LinkRecord): LinkRecord {
  const secrets = secretsOf(ports)
  if (secrets.length === 0) return link
  if (ciphertextsOf(link).length === secrets.length && secrets.every((one) => decrypt(link, one) !== null)) return link
  const all = Object.entries(decryptedProperties(ports, link) ?? {})
  const credentials = Object.fromEntries(all.filter(([name]) => SECRET_NAMES.has(name)))
  if (Object.keys(credentials).length === 0) return link
  const plain = link.properties.filter(({ name }) => name !== ENCRYPTED && !SECRET_NAMES.has(name))
  const encrypted = secrets.map((secret) => storedProperty(ENCRYPTED, encrypt(ports, link, secret, credentials)))
  return { ...link, properties: [...plain, ...encrypted] }
}

function secretsOf({ config }: Ports): string[] {
  const { kavkaClusterSecret, kavkaClusterAlternateSecret } = config()
  return [...new Set([kavkaClusterSecret, kavkaClusterAlternateSecret])].filter((secret) => secret !== null)
}

function ciphertextsOf({ properties }: LinkRecord): Buffer[] {
  return properties.flatMap(({ name, pieces }) => (name === ENCRYPTED ? [Buffer.from(pieces.join(''), 'base64')] : []))
}

function encrypt({ random }: Ports, link: LinkRecord, secret: string, credentials: Properties): string {
  const salt = Buffer.from(random.bytes(SALT_BYTES))
  const cipher = createCipheriv('aes-256-gcm', ...keyAndNonce(link, secret, salt))
  const encrypted = Buffer.concat([cipher.update(JSON.stringify(credentials)), cipher.final()])
  return Buffer.concat([salt, cipher.getAuthTag(), encrypted]).toString('base64')
}

function decrypt(link: LinkRecord, secret: string): Properties | null {
  for (const stored of ciphertextsOf(link)) {
    try {
      const decipher = createDecipheriv('aes-256-gcm', ...keyAndNonce(link, secret, stored.subarray(0, SALT_BYTES)))
      decipher.setAuthTag(stored.subarray(SALT_BYTES, SALT_BYTES + TAG_BYTES))
      const text = Buffer.concat([decipher.update(stored.subarray(SALT_BYTES + TAG_BYTES)), decipher.final()])
      return JSON.parse(text.toString()) as Properties
    } catch {
      // This entry belongs to another secret.
    }
  }
  return null
}

/** Each encryption has its own salt, so no key is used twice. */
function keyAndNonce({ linkId }: LinkRecord, secret: string, salt: Buffer): [Buffer, Buffer] {
  const bytes = Buffer.from(hkdfSync('sha256', secret, salt, `kavka link ${linkId}`, KEY_BYTES + NONCE_BYTES))
  return [bytes.subarray(0, KEY_BYTES), bytes.subarray(KEY_BYTES)]
}
