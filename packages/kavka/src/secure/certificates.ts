import { createPrivateKey, X509Certificate } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { isIP, SocketAddress } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { readPemText, systemScheduler } from '@kavka/kernel'
import { loadAuthority, nodeUri } from '@kavka/security'
import type { CertificateAuthority, KeyGenerator } from '@kavka/security'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { written } from '../session/local-change.ts'
import type { FileStep } from '../session/local-change.ts'
import { UsageError } from '../usage-error.ts'
import { accessOfNode, writeSecret } from './secret-files.ts'

const DAY_MS = 24 * 3_600_000
const AUTHORITY_DAYS = 3_650
const NODE_DAYS = 730
const THIS_MACHINE = ['localhost', '127.0.0.1', '::1']
export const ANYWHERE = new Set(['', '0.0.0.0', '::'])

export const AUTHORITY_NAME = 'Kavka cluster authority'
export const AUTHORITY_FILE = 'authority.pem'
export const AUTHORITY_KEY_FILE = 'authority-key.pem'

/**
 * Loads the certificate authority (CA) from the directory, or creates one. Never replaces an existing CA, because nodes
 * and clients would not trust the new one.
 */
export async function authorityIn(directory: string, newKey?: KeyGenerator): Promise<CertificateAuthority> {
  const [certificate, key] = [join(directory, AUTHORITY_FILE), join(directory, AUTHORITY_KEY_FILE)]
  if (!existsSync(certificate)) {
    const made = await newAuthority(newKey)
    writeFileSync(certificate, made.own.chain[0]!)
    writeFileSync(key, made.own.key, { mode: 0o600 })
    return made
  }
  const keyText = existsSync(key) ? readPemText(key) : null
  // The file has two CAs during a rotation.
  const own = certificatesIn(readPemText(certificate)).find((pem) => keyText !== null && isKeyOf(pem, keyText))
  if (keyText === null || own === undefined) {
    throw new UsageError(
      `kavka: the private key of the CA ${certificate} is missing. Restore ${AUTHORITY_KEY_FILE} to the same directory. If it is lost, ` +
        'replace the CA with `kavka rotate ca`',
    )
  }
  return new (await loadAuthority())({ chain: [own], key: keyText }, newKey)
}

/** The name includes the time, because some TLS libraries try only the first trusted CA with the issuer's name. */
export async function newAuthority(newKey?: KeyGenerator): Promise<CertificateAuthority> {
  const commonName = `${AUTHORITY_NAME} ${new Date(systemScheduler.wallMs()).toISOString()}`
  return (await loadAuthority()).create({ commonName, ...validFor(AUTHORITY_DAYS) }, newKey)
}

/** Returns each certificate of a PEM file as PEM. */
export function certificatesIn(text: string): readonly string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\r?\n?/g) ?? []
}

export function isKeyOf(certificate: string, key: string): boolean {
  try {
    return new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))
  } catch {
    return false
  }
}

/** Writes a node's new key and certificate. The certificate has `hosts`, and keeps the names of the previous one. */
export async function renewCertificate(
  { file, settings }: ClusterMember,
  authority: CertificateAuthority,
  { security, hosts }: { readonly security: string; readonly hosts: readonly string[] },
): Promise<void> {
  const path = certificateFileOf(settings, security)
  const { key, chain } = await authority.issue({
    commonName: `node-${settings.config.nodeId}`,
    hosts: [...new Set([...ownNamesOf(settings), ...hosts, ...namesIn(path)])].filter((host) => !ANYWHERE.has(host)),
    uris: [nodeUri(settings.config.nodeId)],
    ...validFor(NODE_DAYS),
  })
  writeSecret(path, [key, ...chain].join(''), accessOfNode(file, settings.layout.dataDirectories))
}

export function certificateStep({ settings }: ClusterMember, security: string): FileStep {
  return written(
    certificateFileOf(settings, security),
    `a new private key and certificate for node ${settings.config.nodeId}`,
  )
}

export function certificateFileOf({ config }: LoadedNodeSettings, security: string): string {
  return join(security, `node-${config.nodeId}.pem`)
}

/** Returns the names that clients and nodes use to reach this node, according to its settings. */
export function ownNamesOf({ config, layout }: LoadedNodeSettings): readonly string[] {
  const listenerHosts = layout.listeners.flatMap(({ bindHost, advertisedHost }) => [bindHost, advertisedHost])
  const voter = layout.voters.filter(({ nodeId }) => nodeId === config.nodeId).map(({ host }) => host)
  return [...listenerHosts, layout.http.host, ...voter, ...THIS_MACHINE]
}

/** Returns the host names and IP addresses in a certificate file, or none if the file does not exist. */
export function namesIn(file: string): readonly string[] {
  if (!existsSync(file)) return []
  const { subjectAltName = '' } = new X509Certificate(readPemText(file))
  return Array.from(subjectAltName.matchAll(/(DNS|IP Address):([^,\s]+)/g), ([, kind, name]) =>
    kind === 'DNS' || isIP(name!) === 4 ? name! : shortest(name!),
  )
}

/** Returns the canonical form of an IPv6 address. */
function shortest(address: string): string {
  return new SocketAddress({ address, family: 'ipv6' }).address
}

/** The local host name, for clusters that run on one host. */
export function ownHostName(): string {
  return hostname()
}

function validFor(days: number): { readonly validFromMs: number; readonly validToMs: number } {
  const now = systemScheduler.wallMs()
  // Allow for clock skew between hosts.
  return { validFromMs: now - DAY_MS, validToMs: now + days * DAY_MS }
}
