/** A port that serves only one HTTP service, with the TLS settings of the node's HTTP port. */
import type { ServiceApi } from '@kavka/http'
import type { Logger } from '@kavka/kernel'
import type { HttpAnswer, HttpRequest, Net, PortServer, TlsTermination } from '@kavka/network'

export interface ServicePortOptions {
  readonly host: string
  readonly port: number
  /** Names the port in errors. */
  readonly setting: string
}

export interface ServicePortDeps {
  readonly net: Pick<Net, 'createHttpServer'>
  readonly tls: TlsTermination | null
  readonly requiresCertificate: () => boolean
  readonly onAccept: () => void
  readonly logger: Logger
  readonly api: Pick<ServiceApi, 'answer'>
}

export class ServicePort {
  readonly #options: ServicePortOptions
  readonly #deps: ServicePortDeps
  readonly #server: PortServer

  constructor(options: ServicePortOptions, deps: ServicePortDeps) {
    this.#options = options
    this.#deps = deps
    this.#server = deps.net.createHttpServer((request) => this.#answer(request), deps.tls, 'service', deps.onAccept)
  }

  /** Valid after `listen`. */
  get port(): number {
    return this.#server.port
  }

  /** Rejects with a message for the operator. */
  async listen(): Promise<void> {
    const { host, port, setting } = this.#options
    try {
      await this.#server.listen({ host, port }, (error) => this.#deps.logger.warn({ err: error }, 'HTTP server error'))
    } catch (error) {
      throw new Error(`${setting}=${port} cannot be bound: ${(error as Error).message}`, { cause: error })
    }
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  async #answer(request: HttpRequest): Promise<HttpAnswer> {
    if (request.certificate === null && this.#deps.requiresCertificate())
      return failure(403, 'A client certificate is required (ssl.client.auth)')
    try {
      return await this.#deps.api.answer(request)
    } catch (error) {
      this.#deps.logger.error({ err: error }, 'Unexpected error while handling an HTTP request')
      return failure(500, "The request failed unexpectedly; see the node's log")
    }
  }
}

function failure(status: number, message: string): HttpAnswer {
  return { status, type: 'application/json', body: JSON.stringify({ error_code: status, message }) }
}
