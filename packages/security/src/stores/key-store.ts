/** Reads a PEM, PKCS12 or JKS file. The format is detected from the content, because file names are unreliable. */
import { decodeText, failure, TextEncodingError, withoutPemComments } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { isJavaStore, readJavaStore } from './java-store.ts'
import { readPemStore } from './pem-store.ts'
import type { KeyStore, StoreAccess } from './store-contents.ts'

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
    return readPemStore(decodeText(content, 'the file', withoutPemComments), access)
  } catch (error) {
    if (!(error instanceof TextEncodingError)) throw error
    return failure(`is not in PEM, PKCS12 or JKS format: ${error.message}`)
  }
}
