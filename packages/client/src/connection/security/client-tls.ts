/** Client-side TLS: the trust store, the client certificate and readable handshake errors. */
import { readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import type { Socket } from 'node:net'
import { connect, createSecureContext } from 'node:tls'
import type { SecureContext, SecureContextOptions, TLSSocket } from 'node:tls'
import {
  certificateProblem,
  contextOptionsOf,
  hostNameCheckOf,
  loadTlsMaterial,
  validityProblemOf,
} from '@kavka/security'
import type { TlsSettings } from '@kavka/security'
import { ClientConfigError } from '../../errors.ts'
import type { ConnectionSocket } from '../connection-socket.ts'

/** Messages for handshake errors, with the fix. */
const REASONS: Readonly<Record<string, string>> = {
  ERR_SSL_WRONG_VERSION_NUMBER:
    'responded without TLS: this listener requires security.protocol=PLAINTEXT or SASL_PLAINTEXT',
  ERR_SSL_PACKET_LENGTH_TOO_LONG:
    'responded without TLS: this listener requires security.protocol=PLAINTEXT or SASL_PLAINTEXT',
  ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED: 'requires a client certificate: set ssl.keystore.location',
  ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE:
    'TLS handshake failed: the broker may require a client certificate (ssl.keystore.location) or other cipher suites',
  ERR_SSL_TLSV1_ALERT_UNKNOWN_CA: 'does not trust the CA of the client certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED: 'rejected the client certificate: it has expired',
  ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE: 'rejected the client certificate',
  ERR_SSL_SSLV3_ALERT_CERTIFICATE_UNKNOWN: 'rejected the client certificate',
}

/** Certificate and handshake errors that a retry cannot fix. */
const TLS_FAILURE_CODES =
  /^(CERT_|DEPTH_ZERO|SELF_SIGNED|UNABLE_TO|ERR_TLS_CERT|ERR_SSL_.*(ALERT|WRONG_VERSION|PACKET_LENGTH))/

const VAGUE_ALERTS = /_ALERT_(BAD_CERTIFICATE|CERTIFICATE_UNKNOWN)$/

export class ClientTls {
  readonly #settings: TlsSettings
  #context: Promise<SecureContextOptions> | null = null
  /** Shared by all connections, because creating it costs more than a handshake. */
  #secureContext: SecureContext | null = null
  /** The client certificate, as PEM. */
  #certificate: string | null = null

  constructor(settings: TlsSettings) {
    this.#settings = settings
  }

  /**
   * Starts the handshake on a connected socket, which then emits `secureConnect` or `error`. Rejects with
   * ClientConfigError.
   */
  async begin(socket: ConnectionSocket, host: string): Promise<TLSSocket> {
    // Files are read only once, as in Kafka's clients.
    this.#context ??= this.#load()
    const context = await this.#context
    return connect({
      ...context,
      secureContext: (this.#secureContext ??= createSecureContext(context)),
      checkServerIdentity: hostNameCheckOf(this.#settings),
      socket: socket as Socket,
      host,
      ...(isIP(host) === 0 ? { servername: host } : {}),
    })
  }

  /**
   * Suggests why a server closed the connection without a TLS alert. Some servers do this when the client certificate
   * is untrusted. Returns null if the client has no certificate.
   */
  likelyCause(nowMs: number): string | null {
    if (this.#certificate === null) return null
    const problem = validityProblemOf(this.#certificate, nowMs)
    return problem === null
      ? 'the broker may not trust the client certificate; see the broker log'
      : `the client certificate ${problem}`
  }

  /** Adds the likely cause to a rejection of the client certificate. Java sends the same alert for every cause. */
  explained(text: string, { code = '' }: NodeJS.ErrnoException, nowMs: number): string {
    const cause = VAGUE_ALERTS.test(code) ? this.likelyCause(nowMs) : null
    return cause === null ? text : `${text}: ${cause}`
  }

  async #load(): Promise<SecureContextOptions> {
    const material = await loadTlsMaterial(this.#settings, { readFile: readFileSync, nameOf: (key) => key })
    const options = material.ok ? contextOptionsOf(material.value, this.#settings) : material
    if (!options.ok) throw new ClientConfigError(options.error)
    this.#certificate = (material.ok && material.value.identity?.chain[0]) || null
    return options.value
  }
}

/** Returns a readable message, or null if this is not a TLS error. */
export function tlsErrorText(error: NodeJS.ErrnoException): string | null {
  const { code = '', message } = error
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const { host, cert } = error as Error & {
      readonly host?: string
      readonly cert?: { readonly subjectaltname?: string }
    }
    return `its certificate is for ${cert?.subjectaltname ?? 'no host name'}, not for ${host}`
  }
  // Newer OpenSSL versions name SSLv3 alerts `SSL/TLS_…`.
  return (
    certificateProblem(code) ?? REASONS[code.replace('SSL/TLS_', 'SSLV3_')] ?? (isTlsFailure(error) ? message : null)
  )
}

export function isTlsFailure({ code = '' }: NodeJS.ErrnoException): boolean {
  return TLS_FAILURE_CODES.test(code)
}
