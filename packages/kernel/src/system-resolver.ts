/** The resolver of this process, on top of the operating system's `getaddrinfo`. */
import dns from 'node:dns'
import { isIP } from 'node:net'
import type { LookupFunction } from 'node:net'
import { NameResolver } from './name-resolver.ts'
import type { HostAddress, LookupError, Resolution } from './name-resolver.ts'
import { failure, success } from './result.ts'
import type { Result } from './result.ts'
import { backgroundScheduler } from './system-scheduler.ts'

let resolver: NameResolver | undefined

/** An IP address resolves to itself. */
export function resolveHost(host: string): Promise<Result<Resolution, LookupError>> {
  const family = isIP(host)
  if (family !== 0) return Promise.resolve(success({ addresses: [{ address: host, family }], ageMs: 0 }))
  resolver ??= new NameResolver({ scheduler: backgroundScheduler, lookUp })
  return resolver.resolve(host)
}

/** Returns a `lookup` option for `connect` and for HTTP requests. */
export function lookupBy(resolve: typeof resolveHost): LookupFunction {
  return (host, { all }, done) => {
    void resolve(host).then((result) => {
      // The socket adds its host and port to the error, so sockets cannot share one.
      if (!result.ok) return done(Object.assign(new Error(result.error.message), result.error), [])
      const { addresses } = result.value
      if (all === true) done(null, [...addresses])
      else done(null, addresses[0]!.address, addresses[0]!.family)
    })
  }
}

function lookUp(name: string): Promise<Result<readonly HostAddress[], LookupError>> {
  // The same hints as `connect` uses: omit the address families that this host does not have.
  const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG
  return new Promise<Result<readonly HostAddress[], LookupError>>((resolve) =>
    dns.lookup(name, { all: true, hints }, (error, found) =>
      resolve(error === null ? success(found) : failure(error as LookupError)),
    ),
  ).catch((invalidName: LookupError) => failure(invalidName))
}
