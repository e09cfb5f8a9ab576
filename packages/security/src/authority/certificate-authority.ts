/** A certificate authority (CA) that issues node certificates. Node.js generates keys and signs; node-forge encodes. */
import { createPublicKey, generateKeyPair, randomBytes, sign } from 'node:crypto'
import { isIP } from 'node:net'
import { promisify } from 'node:util'
import forge from 'node-forge'
import type { KeyEntry } from '../stores/store-contents.ts'

export interface CertificateSpec {
  /** The common name (CN) of the subject. */
  readonly commonName: string
  /** Host names and IP addresses for the subject alternative names. */
  readonly hosts: readonly string[]
  readonly uris?: readonly string[]
  readonly validFromMs: number
  readonly validToMs: number
}

/** Returns a new RSA private key as PEM. */
export type KeyGenerator = () => Promise<string>

const SHA256_WITH_RSA = '1.2.840.113549.1.1.11'
const KEY_BITS = 2_048
const DNS_NAME = 2
const URI = 6
const IP_ADDRESS = 7

export class CertificateAuthority {
  /** The CA certificate and its private key, which can impersonate any identity. */
  readonly own: KeyEntry
  readonly #newKey: KeyGenerator

  constructor(own: KeyEntry, newKey: KeyGenerator = newRsaKey) {
    this.own = own
    this.#newKey = newKey
  }

  static async create(
    wish: Omit<CertificateSpec, 'hosts' | 'uris'>,
    newKey: KeyGenerator = newRsaKey,
  ): Promise<CertificateAuthority> {
    const key = await newKey()
    const certificate = certificateFor({ ...wish, hosts: [] }, key)
    certificate.setIssuer(certificate.subject.attributes)
    certificate.setExtensions([
      { name: 'basicConstraints', cA: true, critical: true },
      { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
      { name: 'subjectKeyIdentifier' },
    ])
    return new CertificateAuthority(signed(certificate, key, key), newKey)
  }

  async issue(wish: CertificateSpec): Promise<KeyEntry> {
    const key = await this.#newKey()
    const authority = forge.pki.certificateFromPem(this.own.chain[0]!)
    const certificate = certificateFor(wish, key)
    certificate.setIssuer(authority.subject.attributes)
    const names = [
      ...wish.hosts.map((host) =>
        isIP(host) === 0 ? { type: DNS_NAME, value: host } : { type: IP_ADDRESS, ip: host },
      ),
      ...(wish.uris ?? []).map((value) => ({ type: URI, value })),
    ]
    certificate.setExtensions([
      { name: 'basicConstraints', cA: false },
      { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
      { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
      // RFC 5280 requires both, and strict verifiers such as Python 3.13 enforce it.
      { name: 'subjectKeyIdentifier' },
      { name: 'authorityKeyIdentifier', keyIdentifier: keyIdentifierOf(authority) },
      ...(names.length === 0 ? [] : [{ name: 'subjectAltName', altNames: names }]),
    ])
    return signed(certificate, key, this.own.key)
  }
}

function keyIdentifierOf(certificate: forge.pki.Certificate): string {
  const extension = certificate.getExtension('subjectKeyIdentifier') as { readonly subjectKeyIdentifier: string } | null
  return extension === null
    ? certificate.generateSubjectKeyIdentifier().getBytes()
    : forge.util.hexToBytes(extension.subjectKeyIdentifier)
}

function certificateFor({ commonName, validFromMs, validToMs }: CertificateSpec, key: string): forge.pki.Certificate {
  const certificate = forge.pki.createCertificate()
  certificate.publicKey = forge.pki.publicKeyFromPem(
    createPublicKey(key).export({ type: 'spki', format: 'pem' }) as string,
  )
  // DER requires a positive integer without leading zeros.
  certificate.serialNumber = `4${randomBytes(16).toString('hex').slice(1)}`
  certificate.validity.notBefore = new Date(validFromMs)
  certificate.validity.notAfter = new Date(validToMs)
  certificate.setSubject([
    { name: 'commonName', value: commonName },
    { name: 'organizationName', value: 'Kavka' },
  ])
  return certificate
}

function signed(certificate: forge.pki.Certificate, key: string, signingKey: string): KeyEntry {
  certificate.signatureOid = SHA256_WITH_RSA
  certificate.siginfo.algorithmOid = SHA256_WITH_RSA
  const [toBeSigned] = forge.pki.certificateToAsn1(Object.assign(certificate, { signature: '' })).value as [
    forge.asn1.Asn1,
  ]
  certificate.signature = sign(
    'sha256',
    Buffer.from(forge.asn1.toDer(toBeSigned).getBytes(), 'binary'),
    signingKey,
  ).toString('binary')
  return { key, chain: [forge.pki.certificateToPem(certificate).replaceAll('\r', '')] }
}

async function newRsaKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: KEY_BITS })
  return privateKey.export({ type: 'pkcs8', format: 'pem' }) as string
}
