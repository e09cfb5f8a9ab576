/** Detects that the host name of a restarted broker leads to a new IP address, as that of a new pod does. */
import type { Endpoint } from '@kavka/controller'

export interface PeerAddressesDependencies {
  lookUp(host: string): Promise<readonly { readonly address: string }[]>
}

export class PeerAddresses {
  readonly #deps: PeerAddressesDependencies
  /** By broker ID, the host name and the IP address of the last accepted probe. */
  readonly #known = new Map<number, { readonly host: string; readonly ip: string }>()

  constructor(deps: PeerAddressesDependencies) {
    this.#deps = deps
  }

  /** Whether the broker has accepted a probe at this host name before. */
  hasWorked(brokerId: number, { host }: Pick<Endpoint, 'host'>): boolean {
    return this.#known.get(brokerId)?.host === host
  }

  /** Records the address, and resolves with true if it replaces another one that DNS caches may still hold. */
  async reachedAt(brokerId: number, { host }: Pick<Endpoint, 'host'>, ip: string): Promise<boolean> {
    const former = this.#known.get(brokerId)
    this.#known.set(brokerId, { host, ip })
    // Clients learn a new host name from the metadata, and have cached nothing for it.
    if (former?.host !== host || former.ip === ip) return false
    // A host with several addresses has not changed if its name still has both.
    const listed = await this.#deps.lookUp(host).catch(() => [])
    return ![former.ip, ip].every((one) => listed.some(({ address }) => address === one))
  }
}
