/** Verifies that a server's certificate is for the host name that the client dialed. */
import { checkServerIdentity } from 'node:tls'
import type { PeerCertificate } from 'node:tls'
import type { TlsSettings } from './tls-material.ts'

export type HostNameCheck = typeof checkServerIdentity

const TWO_LABELS = /^[\w-]+\.([a-z][\w-]*)\.?$/

export function hostNameCheckOf(settings: TlsSettings): HostNameCheck {
  if (settings.sslEndpointIdentificationAlgorithm === '') return () => undefined
  const hasTrustStore = (settings.sslTruststoreCertificates ?? settings.sslTruststoreLocation) !== null
  return hasTrustStore ? checkPrivateHostName : checkServerIdentity
}

/**
 * Also accepts a wildcard before a single label, such as `*.kafka`. Node.js rejects it because a public CA must not
 * certify `*.com`. Java applies that rule only to public CAs.
 */
export function checkPrivateHostName(host: string, certificate: PeerCertificate): Error | undefined {
  const mismatch = checkServerIdentity(host, certificate)
  const [, domain] = TWO_LABELS.exec(host.toLowerCase()) ?? []
  if (mismatch === undefined || domain === undefined) return mismatch
  return hostNamesOf(certificate).some((name) => name.toLowerCase() === `*.${domain}`) ? undefined : mismatch
}

/** The common name counts only in a certificate without DNS names (RFC 6125, section 6.4.4). */
function hostNamesOf({ subjectaltname = '', subject }: PeerCertificate): readonly string[] {
  // Node.js escapes a comma within a name, so a name cannot pose as two.
  const names = subjectaltname.split(', ').filter((name) => name.startsWith('DNS:'))
  return names.length > 0 ? names.map((name) => name.slice('DNS:'.length)) : [subject?.CN ?? []].flat()
}
