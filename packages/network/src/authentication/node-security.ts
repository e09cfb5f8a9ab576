/** Loads the TLS and SASL configuration of all listeners at startup, and reloads it when settings or files change. */
import { hash } from 'node:crypto'
import { every, failure, success } from '@kavka/kernel'
import type { FileSystem, Logger, Result, TimerHandle } from '@kavka/kernel'
import { filesOfTls } from '@kavka/security'
import { withoutSecurity } from './endpoint-security.ts'
import type { EndpointSecurity } from './endpoint-security.ts'
import type { NodeTrust } from './node-trust.ts'
import { SecuredEndpoint } from './secured-endpoint.ts'
import type { EndpointLayout, SecuredEndpointDeps } from './secured-endpoint.ts'

export interface NodeSecurityDeps extends SecuredEndpointDeps {
  readonly fs: Pick<FileSystem, 'readFile'>
  readonly logger: Logger
  /** Uses the same certificates for outbound connections. */
  readonly trust: Pick<NodeTrust, 'dialed' | 'renew'>
}

const DAY_MS = 24 * 3_600_000
const LOOK_EVERY_MS = 5_000
/** Leaves enough time to request a new certificate. */
const WARNING_BEFORE_MS = 30 * DAY_MS
const WARNING_EVERY_MS = DAY_MS

export class NodeSecurity {
  readonly #deps: NodeSecurityDeps
  readonly #guarded: ReadonlyMap<string, SecuredEndpoint>
  readonly #open: EndpointSecurity = withoutSecurity()
  #seen: string
  #renewing: Promise<void> = Promise.resolve()
  #warnedMs = -Infinity
  #timer: TimerHandle | null = null

  private constructor(guarded: ReadonlyMap<string, SecuredEndpoint>, deps: NodeSecurityDeps) {
    this.#guarded = guarded
    this.#deps = deps
    this.#seen = this.#state()
    if (this.#listeners.size === 0) return
    this.#warnOfExpiry()
    this.#refreshIssuerKeys()
    this.#timer = every(deps.scheduler, LOOK_EVERY_MS, () => this.look())
  }

  /** The error is a message for the operator. */
  static async open(layouts: readonly EndpointLayout[], deps: NodeSecurityDeps): Promise<Result<NodeSecurity, string>> {
    const guarded = new Map<string, SecuredEndpoint>()
    for (const layout of layouts.filter(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT')) {
      const endpoint = await SecuredEndpoint.open(layout, deps)
      if (!endpoint.ok) return failure(endpoint.error)
      guarded.set(layout.name, endpoint.value)
    }
    return success(new NodeSecurity(guarded, deps))
  }

  of(listener: string): EndpointSecurity {
    return this.#guarded.get(listener) ?? this.#open
  }

  /** Yields the certificate expiry (epoch milliseconds) for each inbound or outbound listener. */
  *expiries(): Iterable<readonly [listener: string, expiresMs: number]> {
    for (const [listener, { certificateExpiresMs }] of this.#guarded)
      if (certificateExpiresMs !== null) yield [listener, certificateExpiresMs]
    for (const [listener, { expiresMs }] of this.#deps.trust.dialed)
      if (expiresMs !== null && !this.#guarded.has(listener)) yield [listener, expiresMs]
  }

  /** Reloads keys, certificates and passwords if settings or files have changed. */
  look(): void {
    this.#warnOfExpiry()
    this.#refreshIssuerKeys()
    const state = this.#state()
    if (state === this.#seen) return
    this.#seen = state
    this.#renewing = this.#renewing.then(() => this.#renew())
  }

  /** Resolves when all pending reloads are complete. */
  get settled(): Promise<void> {
    return this.#renewing
  }

  stop(): void {
    this.#timer?.cancel()
  }

  /** The keys are loaded before a client needs them, because the issuer may be down by then. */
  #refreshIssuerKeys(): void {
    for (const endpoint of this.#guarded.values()) endpoint.issuerKeys?.refresh()
  }

  async #renew(): Promise<void> {
    for (const [listener, endpoint] of this.#guarded) {
      const problem = await endpoint.renew()
      if (problem === null) this.#deps.logger.info({ listener }, 'Reloaded TLS certificates and SASL credentials')
      else
        this.#deps.logger.error(
          { listener },
          `Failed to reload TLS certificates and SASL credentials; keeping the previous ones: ${problem}`,
        )
    }
    const problem = await this.#deps.trust.renew()
    if (problem !== null)
      this.#deps.logger.error(
        `Failed to reload TLS certificates for connections to other nodes; keeping the previous ones: ${problem}`,
      )
    this.#warnedMs = -Infinity
    this.#warnOfExpiry()
  }

  /** This node's secured listeners, and the TLS listeners of other nodes that it connects to. */
  get #listeners(): ReadonlySet<string> {
    return new Set([...this.#guarded.keys(), ...this.#deps.trust.dialed.keys()])
  }

  /** A snapshot of settings and file digests for change detection. It contains secrets and must stay in memory. */
  #state(): string {
    return JSON.stringify(
      Array.from(this.#listeners, (listener) => {
        const config = this.#deps.configOf(listener, null)
        const security = Object.entries(config).filter(([key]) => /^(ssl|sasl)/.test(key))
        const mechanisms = config.saslEnabledMechanisms.map(
          (mechanism) => this.#deps.configOf(listener, mechanism).saslJaasConfig,
        )
        return [security, mechanisms, filesOfTls(config).map((path) => this.#digestOf(path))]
      }),
    )
  }

  /** Modification times are unreliable: `cp -p`, image layers and some secret mounts preserve them. */
  #digestOf(path: string): string | null {
    try {
      return hash('sha256', this.#deps.fs.readFile(path))
    } catch {
      // The file is probably being replaced. The next check reads it again.
      return null
    }
  }

  #warnOfExpiry(): void {
    const { scheduler, logger } = this.#deps
    if (scheduler.monotonicMs() - this.#warnedMs < WARNING_EVERY_MS) return
    for (const [listener, expiresMs] of this.expiries()) {
      const leftMs = expiresMs - scheduler.wallMs()
      if (leftMs > WARNING_BEFORE_MS) continue
      this.#warnedMs = scheduler.monotonicMs()
      logger.warn({ listener }, expiryText(leftMs, this.#guarded.has(listener) ? 'clients' : 'other nodes'))
    }
  }
}

function expiryText(leftMs: number, others: string): string {
  if (leftMs <= 0) return `The TLS certificate has expired, so ${others} reject it`
  return `The TLS certificate expires in ${Math.floor(leftMs / DAY_MS)} days. Replace its file; it is reloaded without a restart`
}
