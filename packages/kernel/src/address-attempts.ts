import { lookupBy, resolveHost } from './system-resolver.ts'

/**
 * Options for every `connect` and HTTP request, which then use the resolver of the process. If a host name has several
 * addresses, Node.js abandons each attempt but the last after 500 ms, which is less than the round trip to a distant
 * host. This limit also covers one lost SYN.
 */
export const ADDRESS_ATTEMPTS = { autoSelectFamilyAttemptTimeout: 2_000, lookup: lookupBy(resolveHost) } as const
