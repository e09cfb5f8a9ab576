/** Index keys for hosts. An ACL applies to a client if its key is one of the keys of the client's address. */
import { isAddressRange, networkOf, networksOf } from '@kavka/kernel'
import { WILDCARD } from './operations.ts'

/** No key of a client starts with this. */
const INVALID_RANGE = '/'

export function hostKey(host: string): string {
  return isAddressRange(host) ? (networkOf(host)?.key ?? INVALID_RANGE + host) : shortest(host)
}

/** `rangeLengths` are the prefix lengths of the CIDR ranges that ACLs use. */
export function hostKeysOfClient(address: string, rangeLengths: readonly number[]): string[] {
  return [WILDCARD, shortest(address), ...(rangeLengths.length === 0 ? [] : networksOf(address, rangeLengths))]
}

/**
 * IPv6 addresses have several spellings: ACLs written for Kafka use Java's full form, `2001:db8:0:0:0:0:0:1`, while
 * sockets report the shortest form.
 */
function shortest(address: string): string {
  if (!address.includes(':')) return address
  const [digits, ...zone] = address.split('%')
  const url = URL.parse(`http://[${digits}]/`)
  return url === null ? address : [url.hostname, ...zone].join('%')
}
