/** ACL hosts in CIDR notation (KIP-1276), such as `10.0.0.0/8` or `2001:db8::/32`. */

interface Address {
  readonly bits: 32 | 128
  readonly value: bigint
}

interface AddressRange extends Address {
  readonly prefixLength: number
}

const OCTET = /^(0|[1-9]\d{0,2})$/
const IPV4_MAPPED_PREFIX = 0xffffn
const IPV4_MAPPED_PREFIX_LENGTH = 96

export function isAddressRange(host: string): boolean {
  return host.includes('/')
}

/** Returns why `host` is not a valid range, or null. Bits after the prefix are ignored, as in Kafka. */
export function problemOfAddressRange(host: string): string | null {
  if (parseRange(host) !== null) return null
  return `Invalid CIDR notation '${host}': expected an IPv4 address and a prefix length from 0 to 32, or an IPv6 address and a prefix length from 0 to 128`
}

/** An IPv4 address is never in an IPv6 range, except in an IPv4-mapped one. An invalid range contains nothing. */
export function isInAddressRange(address: string, host: string): boolean {
  const network = networkOf(host)
  return network !== null && networksOf(address, [network.prefixLength]).includes(network.key)
}

/** Returns null if the range is invalid. Ranges that contain the same addresses have the same key. */
export function networkOf(host: string): { readonly key: string; readonly prefixLength: number } | null {
  const range = parseRange(host)
  return range === null ? null : { key: networkKey(range, range.prefixLength), prefixLength: range.prefixLength }
}

/** Returns the keys of the ranges that contain the address and have one of the prefix lengths. */
export function networksOf(address: string, prefixLengths: readonly number[]): string[] {
  const [withoutZone = ''] = address.split('%')
  const single = parseRange(`${withoutZone}/${address.includes(':') ? 128 : 32}`)
  if (single === null) return []
  return prefixLengths.filter((length) => length <= single.bits).map((length) => networkKey(single, length))
}

function networkKey({ bits, value }: Address, prefixLength: number): string {
  return `${bits}/${prefixLength}/${(value >> BigInt(bits - prefixLength)).toString(16)}`
}

/** Sockets report IPv4-mapped addresses as IPv4, so `::ffff:10.0.0.0/104` becomes `10.0.0.0/8`. */
function parseRange(text: string): AddressRange | null {
  const match = /^([\da-f:.]+)\/(\d{1,3})$/i.exec(text)
  if (match === null) return null
  const address = match[1]!.includes(':') ? parseIpv6(match[1]!) : parseIpv4(match[1]!)
  const prefixLength = Number(match[2])
  if (address === null || prefixLength > address.bits) return null
  if (address.value >> 32n !== IPV4_MAPPED_PREFIX || prefixLength < IPV4_MAPPED_PREFIX_LENGTH)
    return { ...address, prefixLength }
  return { bits: 32, value: BigInt.asUintN(32, address.value), prefixLength: prefixLength - IPV4_MAPPED_PREFIX_LENGTH }
}

/** Rejects leading zeros, which some tools read as octal. */
function parseIpv4(text: string): Address | null {
  const octets = text.split('.')
  if (octets.length !== 4 || !octets.every((octet) => OCTET.test(octet) && Number(octet) <= 255)) return null
  return { bits: 32, value: octets.reduce((value, octet) => (value << 8n) | BigInt(octet), 0n) }
}

function parseIpv6(text: string): Address | null {
  const url = `http://[${text}]/`
  if (!URL.canParse(url)) return null
  const halves = new URL(url).hostname.slice(1, -1).split('::')
  const [head = [], tail = []] = halves.map((half) => (half === '' ? [] : half.split(':')))
  const groups = [...head, ...Array.from({ length: 8 - head.length - tail.length }, () => '0'), ...tail]
  return { bits: 128, value: groups.reduce((value, group) => (value << 16n) | BigInt(`0x${group}`), 0n) }
}
