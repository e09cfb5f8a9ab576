import { X509Certificate } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { isIP, SocketAddress } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { readTextFile, systemScheduler } from '@kavka/kernel'
import { loadAuthority, nodeUri } from '@kavka/security'
import type { CertificateAuthority, KeyEntry, KeyGenerator } from '@kavka/security'
import type { LoadedNodeSettings } from '../node/node-settings.ts'
import { UsageError } from '../usage-error.ts'

const DAY_MS = 24 * 3_600_000
const AUTHORITY_DAYS = 3_650
const NODE_DAYS = 730
const THIS_MACHINE = ['localhost', '127.0.0.1', '::1']
const ANYWHERE = new Set(['', '0.0.0.0', '::'])

export const AUTHORITY_FILE = 'authority.pem'
export const AUTHORITY_KEY_FILE = 'authority-key.pem'

/**
 * Loads the certificate authority (CA) from the directory, or creates one. Never replaces an existing CA, because nodes
 * and clients would not trust the new one.
 */
export async function authorityIn(directory: string, newKey?: KeyGenerator): Promise<CertificateAuthority> {
  const [certificate, key] = [join(directory, AUTHORITY_FILE), join(directory, AUTHORITY_KEY_FILE)]
  const Authority = await loadAuthority()
  if (existsSync(certificate) && existsSync(key))
    return new Authority({ chain: [readTextFile(certificate)], key: readTextFile(key) }, newKey)
  if (existsSync(certificate)) {
    throw new UsageError(
      `kavka: the private key of the CA ${certificate} is missing. Restore ${AUTHORITY_KEY_FILE} to the same directory. If it is lost, delete ` +
        `${AUTHORITY_FILE} to create a new CA, and distribute its certificate to every node and client`,
    )
  }
  const made = await Authority.create({ commonName: 'Kavka cluster authority', ...validFor(AUTHORITY_DAYS) }, newKey)
  writeFileSync(certificate, made.own.chain[0]!)
  writeFileSync(key, made.own.key, { mode: 0o600 })
  return made
}

/** Issues a certificate for every name that clients and nodes use to reach this node. */
export function certificateOf(
  { config, layout }: LoadedNodeSettings,
  authority: CertificateAuthority,
  moreHosts: readonly string[],
): Promise<KeyEntry> {
  const listenerHosts = layout.listeners.flatMap(({ bindHost, advertisedHost }) => [bindHost, advertisedHost])
  const voter = layout.voters.filter(({ nodeId }) => nodeId === config.nodeId).map(({ host }) => host)
  const hosts = new Set(
    [...listenerHosts, ...voter, ...moreHosts, ...THIS_MACHINE].filter((host) => !ANYWHERE.has(host)),
  )
  return authority.issue({
    commonName: `node-${config.nodeId}`,
    hosts: [...hosts],
    uris: [nodeUri(config.nodeId)],
    ...validFor(NODE_DAYS),
  })
}

/** Returns the host names and IP addresses in a certificate file, or none if the file does not exist. */
export function namesIn(file: string): readonly string[] {
  if (!existsSync(file)) return []
  const { subjectAltName = '' } = new X509Certificate(readTextFile(file))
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
