/**
 * Reads Java's JKS format, the default of `keytool` before Java 9 and still common. Keys use Sun's proprietary
 * encryption.
 */
import { createHash, timingSafeEqual } from 'node:crypto'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { DerElement, MalformedDerError } from '../der/der-element.ts'
import { certificatePem, chainOf, privateKeyPem } from './certificate-chain.ts'
import type { KeyEntry, KeyStore, StoreAccess } from './store-contents.ts'

const MAGIC = 0xfeedfeed
const DIGEST_BYTES = 20
/** A fixed string that is part of the integrity digest. */
const SALT_OF_SUN = 'Mighty Aphrodite'
const Tag = { key: 1, certificate: 2 } as const

export function isJavaStore(content: Buffer): boolean {
  return content.length >= 4 && content.readUInt32BE(0) === MAGIC
}

export function readJavaStore(
  content: Buffer,
  { store, key, skipsKeys = false }: StoreAccess,
): Result<KeyStore, string> {
  if (store !== null && !isDigestValid(content, store)) return failure('is corrupt, or the password is incorrect')
  try {
    return entriesOf(new StoreReader(content), key ?? store, skipsKeys)
  } catch (error) {
    if (error instanceof TruncatedError) return failure('is truncated')
    if (error instanceof MalformedDerError) return failure('contains an invalid private key')
    throw error
  }
}

/** Verifies the integrity digest. As in Java, certificates can be read without a password, which skips this check. */
function isDigestValid(content: Buffer, password: string): boolean {
  if (content.length < DIGEST_BYTES) return false
  const body = content.subarray(0, -DIGEST_BYTES)
  const digest = createHash('sha1').update(bytesOf(password)).update(SALT_OF_SUN).update(body).digest()
  return timingSafeEqual(digest, content.subarray(-DIGEST_BYTES))
}

function entriesOf(reader: StoreReader, password: string | null, skipsKeys: boolean): Result<KeyStore, string> {
  const version = reader.int()
  if (version !== 1 && version !== 2) return failure(`has the unsupported JKS version ${version}`)
  const keys: KeyEntry[] = []
  const trusted: string[] = []
  for (let left = reader.int(); left > 0; left--) {
    const tag = reader.int()
    const alias = reader.text()
    reader.skip(8) // creation time
    if (tag !== Tag.key && tag !== Tag.certificate)
      return failure(`contains an entry of unknown type with alias ${JSON.stringify(alias)}`)
    const encrypted = tag === Tag.key ? reader.bytes() : null
    const count = tag === Tag.key ? reader.int() : 1
    const certificates: string[] = []
    for (let index = 0; index < count; index++) {
      const certificate = certificatePem(reader.certificate(version))
      if (certificate === null) return failure(`contains an invalid certificate with alias ${JSON.stringify(alias)}`)
      certificates.push(certificate)
    }
    // Java also trusts the first certificate of a key entry, but not the rest of its chain.
    trusted.push(...certificates.slice(0, 1))
    if (encrypted === null || skipsKeys) continue
    const key = password === null ? null : decryptedKey(encrypted, password)
    if (key === null)
      return failure(`contains a private key with alias ${JSON.stringify(alias)} that the password cannot decrypt`)
    keys.push({ key, chain: chainOf(key, certificates) })
  }
  return success({ keys, trusted, revocations: [] })
}

/** Returns the key as PEM, or null if the password is wrong. */
function decryptedKey(info: Buffer, password: string): string | null {
  // EncryptedPrivateKeyInfo is a sequence of the algorithm, which is always Sun's, and an octet string.
  const protectedKey = new DerElement(info).child(1).octets()
  if (protectedKey.length < 2 * DIGEST_BYTES) return null
  const secret = bytesOf(password)
  const encrypted = protectedKey.subarray(DIGEST_BYTES, -DIGEST_BYTES)
  const plain = Buffer.alloc(encrypted.length)
  let pad = protectedKey.subarray(0, DIGEST_BYTES)
  for (let at = 0; at < encrypted.length; at++) {
    if (at % DIGEST_BYTES === 0) pad = createHash('sha1').update(secret).update(pad).digest()
    plain[at] = encrypted[at]! ^ pad[at % DIGEST_BYTES]!
  }
  const check = createHash('sha1').update(secret).update(plain).digest()
  if (!timingSafeEqual(check, protectedKey.subarray(-DIGEST_BYTES))) return null
  return privateKeyPem(plain)
}

/** JKS encodes passwords as UTF-16BE. */
function bytesOf(password: string): Buffer {
  return Buffer.from(password, 'utf16le').swap16()
}

class TruncatedError extends Error {}

class StoreReader {
  readonly #content: Buffer
  #at = 4

  constructor(content: Buffer) {
    this.#content = content
  }

  int(): number {
    return this.#take(4).readInt32BE(0)
  }

  bytes(): Buffer {
    return this.#take(this.int())
  }

  text(): string {
    return this.#take(this.#take(2).readUInt16BE(0)).toString('utf8')
  }

  /** In version 2 each certificate is preceded by its type, which is always X.509. */
  certificate(version: number): Buffer {
    if (version === 2) this.text()
    return this.bytes()
  }

  skip(bytes: number): void {
    this.#take(bytes)
  }

  #take(length: number): Buffer {
    const end = this.#at + length
    if (length < 0 || end > this.#content.length) throw new TruncatedError()
    const taken = this.#content.subarray(this.#at, end)
    this.#at = end
    return taken
  }
}
