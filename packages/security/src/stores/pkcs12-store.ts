/** PKCS12 (RFC 7292). Node.js reads such a file only into a TLS context, and only if it has a private key. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { DerElement, MalformedDerError } from '../der/der-element.ts'
import { certificatePem, chainOf, privateKeyPem } from './certificate-chain.ts'
import type { KeyStore, StoreAccess } from './store-contents.ts'
import { decrypt, encodingsOf, isMacValid, UnsupportedAlgorithmError } from './pkcs12-crypto.ts'
import type { Pkcs12Password } from './pkcs12-crypto.ts'

const DATA = '1.2.840.113549.1.7.1'
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6'
const KEY_BAG = '1.2.840.113549.1.12.10.1.1'
const ENCRYPTED_KEY_BAG = '1.2.840.113549.1.12.10.1.2'
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3'
const CORRUPT = 'is corrupt, or the password is incorrect'

export async function readPkcs12Store(content: Buffer, access: StoreAccess): Promise<Result<KeyStore, string>> {
  try {
    for (const password of encodingsOf(access.store ?? '')) {
      const bags = await bagsOf(new DerElement(content), password)
      if (bags !== null) return await entriesOf(bags, password, access)
    }
    return failure(access.store === null ? 'is a PKCS12 file and requires a password' : CORRUPT)
  } catch (error) {
    if (error instanceof MalformedDerError) return failure(CORRUPT)
    if (!(error instanceof UnsupportedAlgorithmError)) throw error
    return failure(
      `is protected by the unsupported algorithm ${error.message}: convert it with keytool -importkeystore`,
    )
  }
}

/** Returns null if the password is wrong. */
async function bagsOf(file: DerElement, password: Pkcs12Password): Promise<readonly DerElement[] | null> {
  const safes = valueOf(file.child(1)).octets()
  const macData = file.children()[2]
  if (macData !== undefined && !(await isMacValid(macData, safes, password))) return null
  const bags: DerElement[] = []
  for (const safe of new DerElement(safes).children()) {
    const plain = await contentOf(safe, password)
    if (plain === null) return null
    bags.push(...new DerElement(plain).children())
  }
  return bags
}

async function contentOf(safe: DerElement, password: Pkcs12Password): Promise<Buffer | null> {
  const type = typeOf(safe)
  if (type === DATA) return valueOf(safe).octets()
  if (type !== ENCRYPTED_DATA) throw new UnsupportedAlgorithmError(type)
  const info = valueOf(safe).child(1)
  return decrypt(info.child(1), info.child(2).octets(), password)
}

/** Other bags, such as secret keys, are of no use to TLS and are skipped. */
async function entriesOf(
  bags: readonly DerElement[],
  password: Pkcs12Password,
  access: StoreAccess,
): Promise<Result<KeyStore, string>> {
  const certificates: string[] = []
  const keys: string[] = []
  for (const bag of bags) {
    const type = typeOf(bag)
    if (type === CERTIFICATE_BAG) {
      const certificate = certificatePem(valueOf(valueOf(bag)).octets())
      if (certificate === null) return failure('contains an invalid certificate')
      certificates.push(certificate)
    } else if ((type === KEY_BAG || type === ENCRYPTED_KEY_BAG) && access.skipsKeys !== true) {
      const passwords = [...(access.key === null ? [] : encodingsOf(access.key)), password]
      const key = type === KEY_BAG ? privateKeyPem(valueOf(bag).encoded) : await decryptedKey(valueOf(bag), passwords)
      if (key === null)
        return failure('contains a private key that neither ssl.key.password nor the store password can decrypt')
      keys.push(key)
    }
  }
  const entries = keys.map((key) => ({ key, chain: chainOf(key, certificates) }))
  return success({ keys: entries, trusted: certificates, revocations: [] })
}

async function decryptedKey(info: DerElement, passwords: readonly Pkcs12Password[]): Promise<string | null> {
  for (const password of passwords) {
    const plain = await decrypt(info.child(0), info.child(1).octets(), password)
    const key = plain === null ? null : privateKeyPem(plain)
    if (key !== null) return key
  }
  return null
}

/** Safes, bags and certificates all have the form `SEQUENCE { type, [0] value }`. */
function typeOf(element: DerElement): string {
  return element.child(0).objectIdentifier()
}

function valueOf(element: DerElement): DerElement {
  return element.child(1).child(0)
}
