/** Loads keys and certificates from the `ssl.*` settings of a listener or client. */
import { failure, success } from '@kavka/kernel'
import type { ConfigValues, Result, tlsKeys } from '@kavka/kernel'
import { readKeyStore } from '../stores/key-store.ts'
import type { KeyEntry, KeyStore, StoreAccess } from '../stores/store-contents.ts'

export type TlsSettings = ConfigValues<typeof tlsKeys>

export interface TlsMaterial {
  /** This side's key and certificate chain, or null if it has none. */
  readonly identity: KeyEntry | null
  /** The trusted certificates as PEM, or null to use the default CAs of Node.js. */
  readonly trusted: readonly string[] | null
  /** Certificate revocation lists (CRLs), as PEM. */
  readonly revocations: readonly string[]
}

export interface TlsMaterialDeps {
  readonly readFile: (path: string) => Buffer
  /** Returns a setting's name as the user wrote it, including any listener prefix. */
  readonly nameOf: (key: string) => string
}

interface Source {
  readonly key: string
  /** Null if the content is inline in the setting. */
  readonly path: string | null
  readonly content: () => Buffer
}

/** An error message names the setting. */
export async function loadTlsMaterial(
  settings: TlsSettings,
  deps: TlsMaterialDeps,
): Promise<Result<TlsMaterial, string>> {
  const identity = await loadIdentity(settings, deps)
  if (!identity.ok) return identity
  const trusted = await loadTrusted(settings, deps)
  if (!trusted.ok) return trusted
  return success({
    identity: identity.value,
    trusted: trusted.value?.trusted ?? null,
    revocations: trusted.value?.revocations ?? [],
  })
}

/** Returns the store files, so that callers can watch them for changes. */
export function filesOfTls({ sslKeystoreLocation, sslTruststoreLocation }: TlsSettings): readonly string[] {
  return [sslKeystoreLocation, sslTruststoreLocation].filter((path) => path !== null)
}

async function loadIdentity(settings: TlsSettings, deps: TlsMaterialDeps): Promise<Result<KeyEntry | null, string>> {
  const { sslKeystoreKey, sslKeystoreCertificateChain, sslKeystoreLocation, sslKeystorePassword, sslKeyPassword } =
    settings
  const inline = sslKeystoreKey === null ? null : `${sslKeystoreKey}\n${sslKeystoreCertificateChain ?? ''}`
  const source = sourceOf(
    inline,
    { inline: 'ssl.keystore.key', file: 'ssl.keystore.location' },
    sslKeystoreLocation,
    deps,
  )
  if (source === null) return success(null)
  const store = await readFrom(source, { store: sslKeystorePassword, key: sslKeyPassword }, deps)
  if (!store.ok) return store
  const entry = store.value.keys.find(({ chain }) => chain.length > 0)
  if (entry !== undefined) return success(entry)
  const missing =
    store.value.keys.length === 0 ? 'contains no private key' : 'contains no certificate for its private key'
  return failure(`${describe(source, deps)} ${missing}`)
}

async function loadTrusted(settings: TlsSettings, deps: TlsMaterialDeps): Promise<Result<KeyStore | null, string>> {
  const { sslTruststoreCertificates, sslTruststoreLocation, sslTruststorePassword } = settings
  const keys = { inline: 'ssl.truststore.certificates', file: 'ssl.truststore.location' }
  const source = sourceOf(sslTruststoreCertificates, keys, sslTruststoreLocation, deps)
  if (source === null) return success(null)
  const store = await readFrom(source, { store: sslTruststorePassword, key: null, skipsKeys: true }, deps)
  if (!store.ok) return store
  if (store.value.trusted.length === 0) return failure(`${describe(source, deps)} contains no certificate`)
  return store
}

function sourceOf(
  inline: string | null,
  keys: { readonly inline: string; readonly file: string },
  path: string | null,
  deps: TlsMaterialDeps,
): Source | null {
  if (inline !== null) return { key: keys.inline, path: null, content: () => Buffer.from(inline) }
  return path === null ? null : { key: keys.file, path, content: () => deps.readFile(path) }
}

async function readFrom(source: Source, access: StoreAccess, deps: TlsMaterialDeps): Promise<Result<KeyStore, string>> {
  let content: Buffer
  try {
    content = source.content()
  } catch (error) {
    return failure(`${describe(source, deps)} cannot be read: ${(error as Error).message}`)
  }
  const store = await readKeyStore(content, access)
  return store.ok ? store : failure(`${describe(source, deps)} ${store.error}`)
}

function describe({ key, path }: Source, { nameOf }: TlsMaterialDeps): string {
  return path === null ? nameOf(key) : `${nameOf(key)}=${path}`
}
