/** Makes grpc-js use the resolver of the process. Its own resolver starts a new lookup for every channel. */
import { isIP } from 'node:net'
import { experimental, status } from '@grpc/grpc-js'
import { backgroundScheduler, resolveHost, sleep } from '@kavka/kernel'
import type { NodeAddress } from './node-address.ts'

const SCHEME = 'kavka'
/** While all addresses fail, grpc-js can answer each result with a new request, which would block the event loop. */
const REPEAT_DELAY_MS = 250

class ProcessResolver implements experimental.Resolver {
  readonly #target: string
  readonly #listener: experimental.ResolverListener
  /** Identifies the pending request. grpc-js may use a resolver again after `destroy`. */
  #request: object | null = null
  #hasResponded = false

  constructor({ path }: experimental.GrpcUri, listener: experimental.ResolverListener) {
    this.#target = path
    this.#listener = listener
  }

  /** TLS verifies the certificate against the host in this text. */
  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path
  }

  updateResolution(): void {
    if (this.#request !== null) return
    const request = (this.#request = {})
    const colon = this.#target.lastIndexOf(':')
    const port = Number(this.#target.slice(colon + 1))
    const resolve = () => resolveHost(this.#target.slice(0, colon))
    const resolved = this.#hasResponded ? sleep(backgroundScheduler, REPEAT_DELAY_MS).then(resolve) : resolve()
    void resolved.then((result) => {
      if (this.#request !== request) return
      this.#request = null
      this.#hasResponded = true
      const endpoints = result.ok
        ? experimental.statusOrFromValue(
            result.value.addresses.map(({ address }) => ({ addresses: [{ host: address, port }] })),
          )
        : experimental.statusOrFromError<experimental.Endpoint[]>({
            code: status.UNAVAILABLE,
            details: `Name resolution failed for ${this.#target}: ${result.error.message}`,
          })
      this.#listener(endpoints, {}, null, '')
    })
  }

  destroy(): void {
    this.#hasResponded = false
    this.#request = null
  }
}

experimental.registerResolver(SCHEME, ProcessResolver)

/** IP literals need no lookup. Brackets separate an IPv6 address from the port. */
export function targetOf({ host, port }: NodeAddress): string {
  if (host.includes(':')) return `dns:[${host}]:${port}`
  return `${isIP(host) === 0 ? SCHEME : 'dns'}:${host}:${port}`
}
