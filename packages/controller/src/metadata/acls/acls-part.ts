/** ACLs (KIP-11, KIP-290), indexed by resource, principal and host, so that a lookup needs no scan. */
import { isAddressRange, networkOf } from '@kavka/kernel'
import { accessControlEntryRecordCodec, removeAccessControlEntryRecordCodec } from '@kavka/protocol'
import type { AccessControlEntryRecord, RemoveAccessControlEntryRecord, Uuid } from '@kavka/protocol'
import type { ImagePart } from '../image-part.ts'
import { PersistentMap } from '../persistent-map.ts'
import { hostKey } from './host-keys.ts'

/** Enum fields hold the protocol's numeric codes. */
export type AccessControlEntry = Omit<AccessControlEntryRecord, 'unknownTags'>

export const PATTERN_LITERAL = 3
export const PATTERN_PREFIXED = 4

/** The ACLs of one resource pattern, by `clientKey`. */
export type PatternAcls = PersistentMap<string, readonly AccessControlEntry[]>

export interface Acls {
  readonly byId: PersistentMap<Uuid, AccessControlEntry>
  /** Indexed by `patternKey`. */
  readonly byPattern: PersistentMap<string, PatternAcls>
  /** For each resource type, the number of prefixed patterns of each length. */
  readonly prefixLengths: ReadonlyMap<number, ReadonlyMap<number, number>>
  /** The number of ACLs whose host is a CIDR range, by its prefix length. */
  readonly rangeLengths: ReadonlyMap<number, number>
}

/** The index key of a resource pattern. */
export function patternKey(resourceType: number, patternType: number, resourceName: string): string {
  return `${resourceType}:${patternType}:${resourceName}`
}

/** The index key of a principal and the `hostKey` of a host. */
export function clientKey(principal: string, host: string): string {
  return `${host.length}:${host}${principal}`
}

export interface AclRecords {
  'access-control-entry': AccessControlEntryRecord
  'remove-access-control-entry': RemoveAccessControlEntryRecord
}

export const aclsPart: ImagePart<Acls, AclRecords> = {
  empty: {
    byId: PersistentMap.empty(),
    byPattern: PersistentMap.empty(),
    prefixLengths: new Map(),
    rangeLengths: new Map(),
  },
  records: {
    'access-control-entry': {
      codec: accessControlEntryRecordCodec,
      replay(acls, { id, resourceType, resourceName, patternType, principal, host, operation, permissionType }) {
        const entry = { id, resourceType, resourceName, patternType, principal, host, operation, permissionType }
        const replaced = acls.byId.get(id)
        return added(replaced === undefined ? acls : removed(acls, replaced), entry)
      },
    },
    'remove-access-control-entry': {
      codec: removeAccessControlEntryRecordCodec,
      replay(acls, { id }) {
        const entry = acls.byId.get(id)
        return entry === undefined ? acls : removed(acls, entry)
      },
    },
  },
  *snapshot({ byId }) {
    for (const entry of byId.values()) yield { kind: 'access-control-entry', ...entry }
  },
}

function added({ byId, byPattern, prefixLengths, rangeLengths }: Acls, entry: AccessControlEntry): Acls {
  const key = patternKey(entry.resourceType, entry.patternType, entry.resourceName)
  const client = clientKey(entry.principal, hostKey(entry.host))
  const clients: PatternAcls = byPattern.get(key) ?? PersistentMap.empty()
  return {
    byId: byId.set(entry.id, entry),
    byPattern: byPattern.set(key, clients.set(client, [...(clients.get(client) ?? []), entry])),
    prefixLengths: isNewPrefix(byPattern, key, entry) ? withPrefix(prefixLengths, entry, 1) : prefixLengths,
    rangeLengths: withRange(rangeLengths, entry, 1),
  }
}

function removed({ byId, byPattern, prefixLengths, rangeLengths }: Acls, entry: AccessControlEntry): Acls {
  const key = patternKey(entry.resourceType, entry.patternType, entry.resourceName)
  const client = clientKey(entry.principal, hostKey(entry.host))
  const before = byPattern.get(key)!
  const entries = before.get(client)!.filter(({ id }) => id !== entry.id)
  const clients = entries.length === 0 ? before.delete(client) : before.set(client, entries)
  const left = clients.size === 0 ? byPattern.delete(key) : byPattern.set(key, clients)
  return {
    byId: byId.delete(entry.id),
    byPattern: left,
    prefixLengths: isNewPrefix(left, key, entry) ? withPrefix(prefixLengths, entry, -1) : prefixLengths,
    rangeLengths: withRange(rangeLengths, entry, -1),
  }
}

function isNewPrefix(byPattern: Acls['byPattern'], key: string, { patternType }: AccessControlEntry): boolean {
  return patternType === PATTERN_PREFIXED && !byPattern.has(key)
}

function withPrefix(
  lengths: Acls['prefixLengths'],
  { resourceType, resourceName }: AccessControlEntry,
  change: 1 | -1,
): Acls['prefixLengths'] {
  const ofType = counted(lengths.get(resourceType), resourceName.length, change)
  const next = new Map(lengths)
  if (ofType.size === 0) next.delete(resourceType)
  else next.set(resourceType, ofType)
  return next
}

function withRange(lengths: Acls['rangeLengths'], { host }: AccessControlEntry, change: 1 | -1): Acls['rangeLengths'] {
  const network = isAddressRange(host) ? networkOf(host) : null
  return network === null ? lengths : counted(lengths, network.prefixLength, change)
}

function counted(counts: ReadonlyMap<number, number> | undefined, length: number, change: 1 | -1): Map<number, number> {
  const next = new Map(counts)
  const count = (next.get(length) ?? 0) + change
  if (count === 0) next.delete(length)
  else next.set(length, count)
  return next
}
