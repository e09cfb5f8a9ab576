/** Reads a PEM, PKCS12 or JKS file. The format is detected from the content, because file names are unreliable. */
import { decodeText, failure, TextEncodingError } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { isJavaStore, readJavaStore } from './java-store.ts'
import { readPemStore } from './pem-store.ts'

/** A private key and its certificate chain, leaf first, as PEM. */
export interface KeyEntry {
  readonly key: string
  readonly chain: readonly string[]
}

export interface KeyStore {
  readonly keys: readonly KeyEntry[]
  /** The trust anchors when the file is used as a trust store, as PEM. */
  readonly trusted: readonly string[]
  /** Certificate revocation lists (CRLs), as PEM. */
  readonly revocations: readonly string[]
}

export interface StoreAccess {
  readonly store: string | null
  /** The key password, if it differs from the store password. */
  readonly key: string | null
  /** For a trust store: private keys are not decrypted, so their password is not needed. */
  readonly skipsKeys?: boolean
}

/** The first byte of a DER file. */
const SEQUENCE = 0x30
const JCEKS_MAGIC = 'cececece'

/** The error is a phrase that follows the file name, such as "is empty". */
export async function readKeyStore(content: Buffer, access: StoreAccess): Promise<Result<KeyStore, string>> {
  if (content.length === 0) return failure('is empty')
  if (isJavaStore(content)) return readJavaStore(content, access)
  if (content.toString('hex', 0, 4) === JCEKS_MAGIC)
    return failure('is JCEKS, which is not supported: convert it to PKCS12 with keytool -importkeystore')
  if (content[0] !== SEQUENCE) return readPemFile(content, access)
  const { readPkcs12Store } = await import('./pkcs12-store.ts')
  return readPkcs12Store(content, access)
}

function readPemFile(content: Buffer, access: StoreAccess): Result<KeyStore, string> {
  try {
    return readPemStore(decodeText(content, 'the file'), access)
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error
    return failure(`is not in PEM, PKCS12 or JKS format: ${error.message}`)
  }
}
