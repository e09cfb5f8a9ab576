/** The fully qualified name of this host, which Kafka takes from Java's `getCanonicalHostName`. */
import { lookup, lookupService } from 'node:dns/promises'
import { systemScheduler } from '@kavka/kernel'

export interface Resolver {
  /** IPv4 addresses come first, as in Java. */
  addressesOf(name: string): Promise<readonly string[]>
  nameOf(address: string): Promise<string>
}

const systemResolver: Resolver = {
  addressesOf: async (name) => (await lookup(name, { all: true, order: 'ipv4first' })).map(({ address }) => address),
  nameOf: async (address) => (await lookupService(address, 0)).hostname,
}

/**
 * Returns the name of the host's first address, if that name resolves to the address. Returns null where Kafka fails,
 * or advertises an IP address or `localhost`, which would send remote clients to their own host.
 */
export function canonicalNameOf(
  hostName: string,
  timeoutMs: number,
  resolver = systemResolver,
): Promise<string | null> {
  const { promise, resolve } = Promise.withResolvers<string | null>()
  const timer = systemScheduler.after(timeoutMs, () => resolve(null))
  confirmedName(hostName, resolver).then(resolve, () => resolve(null))
  return promise.finally(() => timer.cancel())
}

async function confirmedName(hostName: string, resolver: Resolver): Promise<string | null> {
  const [address] = await resolver.addressesOf(hostName)
  if (address === undefined) return null
  const name = await resolver.nameOf(address)
  if (name === address || /^(ip6-)?(localhost|loopback)\d*(\.|$)/i.test(name)) return null
  return (await resolver.addressesOf(name)).includes(address) ? name : null
}
