import { createPrivateKey } from 'node:crypto'
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { certificatePem, chainOf } from './certificate-chain.ts'
import type { KeyStore, StoreAccess } from './store-contents.ts'

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----((?:[^-]|-(?!-))*)-----END \1-----/g
/** The headers of OpenSSL's traditional key encryption (RFC 1421). */
const ENCRYPTION_HEADERS = /^\s*Proc-Type:\s*4,ENCRYPTED\s*DEK-Info:\s*(\S+)/

interface Block {
  readonly label: string
  readonly body: string
}

/** Reads PEM, including text whose line breaks were removed or replaced by spaces in a properties file. */
export function readPemStore(text: string, access: StoreAccess): Result<KeyStore, string> {
  const blocks = Array.from(text.matchAll(BLOCK), ([, label, body]): Block => ({ label: label!, body: body! }))
  if (blocks.length === 0) return failure('is not in PEM, PKCS12 or JKS format')
  const certificates: string[] = []
  const keys: string[] = []
  const revocations: string[] = []
  for (const { label, body } of blocks) {
    if (label.endsWith('CERTIFICATE')) {
      const certificate = certificatePem(Buffer.from(body, 'base64'))
      if (certificate === null) return failure('contains an invalid certificate')
      certificates.push(certificate)
    } else if (label.endsWith('PRIVATE KEY') && access.skipsKeys !== true) {
      const key = readKey({ label, body }, access.key ?? access.store)
      if (!key.ok) return key
      keys.push(key.value)
    } else if (label === 'X509 CRL') revocations.push(wrapped({ label, body }))
  }
  const entries = keys.map((key) => ({ key, chain: chainOf(key, certificates) }))
  return success({ keys: entries, trusted: certificates, revocations })
}

function readKey(block: Block, password: string | null): Result<string, string> {
  try {
    const key = createPrivateKey({ key: wrapped(block), ...(password === null ? {} : { passphrase: password }) })
    return success(key.export({ type: 'pkcs8', format: 'pem' }) as string)
  } catch {
    const isEncrypted = block.label.startsWith('ENCRYPTED') || block.body.includes('ENCRYPTED')
    if (!isEncrypted) return failure('contains an invalid private key')
    return failure(
      password === null
        ? 'contains an encrypted private key, but ssl.key.password is not set'
        : 'contains a private key that ssl.key.password cannot decrypt',
    )
  }
}

function wrapped({ label, body }: Block): string {
  const [matched = '', cipher] = ENCRYPTION_HEADERS.exec(body) ?? []
  const headers = cipher === undefined ? [] : ['Proc-Type: 4,ENCRYPTED', `DEK-Info: ${cipher}`, '']
  const lines =
    body
      .slice(matched.length)
      .replaceAll(/\s/g, '')
      .match(/.{1,64}/g) ?? []
  return [`-----BEGIN ${label}-----`, ...headers, ...lines, `-----END ${label}-----`, ''].join('\n')
}
