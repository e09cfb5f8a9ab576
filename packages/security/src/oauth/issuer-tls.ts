/**
 * TLS settings for an identity provider's JWKS and token endpoints: the `ssl.*` options of OAuthBearerLoginModule, as
 * in Kafka (KIP-768).
 */
import type { ConnectionOptions } from 'node:tls'
import { failure, rowsOf, success, tlsKeys } from '@kavka/kernel'
import type { FileSystem, Result } from '@kavka/kernel'
import { hostNameCheckOf } from '../tls/host-name-check.ts'
import { contextOptionsOf } from '../tls/tls-context.ts'
import { loadTlsMaterial } from '../tls/tls-material.ts'
import type { TlsSettings } from '../tls/tls-material.ts'

/** An error message names the offending option. */
export function issuerSettingsOf(options: ReadonlyMap<string, string>): Result<TlsSettings, string> {
  const values: Record<string, unknown> = {}
  for (const [property, row] of rowsOf(tlsKeys)) {
    const text = options.get(row.name)
    const parsed = text === undefined ? success(row.default) : row.parse(text)
    if (!parsed.ok) return failure(`${row.name}: ${parsed.error}`)
    values[property] = parsed.value
  }
  return success(values as TlsSettings)
}

/** Reads the stores that are named in the options. An error message names the offending option. */
export async function issuerTlsOf(
  options: ReadonlyMap<string, string>,
  fs: Pick<FileSystem, 'readFile'>,
): Promise<Result<ConnectionOptions, string>> {
  const settings = issuerSettingsOf(options)
  if (!settings.ok) return settings
  const material = await loadTlsMaterial(settings.value, {
    readFile: (path) => fs.readFile(path),
    nameOf: (key) => key,
  })
  const context = material.ok ? contextOptionsOf(material.value, settings.value) : material
  return context.ok ? success({ ...context.value, checkServerIdentity: hostNameCheckOf(settings.value) }) : context
}

/** Describes a failed request to the identity provider, with the fix for an untrusted certificate. */
export function issuerFailureText({ code, message }: NodeJS.ErrnoException): string {
  // A failed connection to a host with several addresses has a code but no message.
  if (code === undefined || !/SELF_SIGNED|^UNABLE_TO/.test(code)) return message || String(code)
  return `${message}; set ssl.truststore.location as an option of OAuthBearerLoginModule in sasl.jaas.config`
}
