/**
 * Replaces the certificate authority (CA) in three steps: trust both CAs, issue the node certificates with the new CA,
 * and distrust the old CA. The trust store lists the old CA first. Each step can be repeated.
 */
import { X509Certificate } from 'node:crypto'
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { readPemText } from '@kavka/kernel'
import type { KeyGenerator } from '@kavka/security'
import { removed, written } from '../../session/local-change.ts'
import type { LocalChange } from '../../session/local-change.ts'
import { UsageError } from '../../usage-error.ts'
import {
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  AUTHORITY_NAME,
  authorityIn,
  certificateFileOf,
  certificatesIn,
  certificateStep,
  isKeyOf,
  newAuthority,
  renewCertificate,
} from '../certificates.ts'
import { accessOf, ownerOf, writeSecret } from '../secret-files.ts'
import type { SecuredDirectory } from '../secured-directory.ts'
import { requireOfRunningNodes } from './running-nodes.ts'

export const NEXT_KEY_FILE = 'authority-next-key.pem'

/** This step does not need the key of the old CA, so a CA whose key is lost can be replaced too. */
export function trustNewAuthority({ security }: SecuredDirectory, newKey?: KeyGenerator): LocalChange<void> {
  const store = trustStoreIn(security)
  if (store.authorities.length > 1) return { files: [], apply() {} }
  if (store.text.includes('-----BEGIN X509 CRL-----')) {
    throw new UsageError(
      `kavka: ${store.file} contains a certificate revocation list (CRL), so the nodes would reject the new CA, which has none. ` +
        'Remove the CRL for the rotation, and block the revoked principals with DENY ACLs meanwhile; nothing was changed',
    )
  }
  return {
    files: [
      written(join(security, NEXT_KEY_FILE), 'the private key of a new CA'),
      written(store.file, 'the certificates of the old and the new CA'),
    ],
    async apply() {
      const { own } = await newAuthority(newKey)
      writeSecret(join(security, NEXT_KEY_FILE), own.key, ownerOf(store.file))
      writeSecret(store.file, `${store.text.trimEnd()}\n${own.chain[0]!}`, accessOf(store.file))
    },
  }
}

export function switchToNewAuthority(
  { members, security }: SecuredDirectory,
  newKey?: KeyGenerator,
): LocalChange<void> {
  const [, next] = bothAuthorities(trustStoreIn(security))
  const [key, nextKey] = [join(security, AUTHORITY_KEY_FILE), join(security, NEXT_KEY_FILE)]
  const found = [nextKey, key].find((file) => existsSync(file) && isKeyOf(next, readPemText(file)))
  if (found === undefined)
    throw new UsageError(`kavka: the private key of the new CA is missing. Restore ${nextKey}; nothing was changed`)
  const keySteps = [
    written(key, "the new CA's private key instead of the old one"),
    removed(nextKey, `moved to ${AUTHORITY_KEY_FILE}`),
  ]
  return {
    files: [...(found === key ? [] : keySteps), ...members.map((member) => certificateStep(member, security))],
    effects: [{ kind: 'revokes', text: `Nodes and clients that lack the current ${AUTHORITY_FILE} cannot connect.` }],
    async apply() {
      renameSync(found, key)
      const authority = await authorityIn(security, newKey)
      for (const member of members) await renewCertificate(member, authority, { security, hosts: [] })
    },
  }
}

/** The result is a warning, or an empty string. */
export async function distrustOldAuthority({ members, security }: SecuredDirectory): Promise<LocalChange<string>> {
  const store = trustStoreIn(security)
  const [old, next] = bothAuthorities(store)
  const { publicKey } = new X509Certificate(next)
  const stale = members
    .map(({ settings }) => certificateFileOf(settings, security))
    .find((file) => existsSync(file) && !new X509Certificate(readPemText(file)).verify(publicKey))
  if (stale !== undefined)
    throw new UsageError(`kavka: ${stale} is from the old CA: run the command with --switch first; nothing was changed`)
  const warning = await requireOfRunningNodes(members, {
    trusted: next,
    check: (socket) => Promise.resolve(socket.authorized),
    problem:
      'still presents a certificate of the old CA. Copy its certificate to its host, and wait five seconds for the reload',
  })
  return {
    files: [written(store.file, 'without the certificate of the old CA')],
    effects: [{ kind: 'revokes', text: 'Certificates that the old CA issued are rejected, also those of clients.' }],
    unknown: warning === '' ? [] : [warning.trim()],
    apply() {
      writeSecret(store.file, store.text.replace(old, '').trimStart(), accessOf(store.file))
      return warning
    },
  }
}

interface TrustStore {
  readonly file: string
  readonly text: string
  /** The CAs that `kavka secure` created, as PEM. The operator may have added others, for client certificates. */
  readonly authorities: readonly string[]
}

function trustStoreIn(security: string): TrustStore {
  const file = join(security, AUTHORITY_FILE)
  const text = existsSync(file) ? readPemText(file) : ''
  const authorities = certificatesIn(text).filter((pem) =>
    new X509Certificate(pem).subject.startsWith(`CN=${AUTHORITY_NAME}`),
  )
  if (authorities.length === 0)
    throw new UsageError(`kavka: ${file} is missing or has no CA from \`kavka secure\`; nothing was changed`)
  return { file, text, authorities }
}

function bothAuthorities({ authorities: [old, next] }: TrustStore): readonly [old: string, next: string] {
  if (old === undefined || next === undefined)
    throw new UsageError(
      'kavka: no rotation of the CA is in progress. To start one, run the command without --switch and --finish',
    )
  return [old, next]
}
