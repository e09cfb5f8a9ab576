/** Matches many ACL filters in one pass over the ACLs, so the work grows with their sum and not with their product. */
import { filterMatches, PATTERN_MATCH } from './acl-filter.ts'
import type { AclFilter } from './acl-filter.ts'
import type { AccessControlEntry, Acls } from './acls-part.ts'
import { WILDCARD } from './operations.ts'

/**
 * Filters that have the same principal, host and name are compared with the same ACLs. This many such repetitions take
 * tens of milliseconds.
 */
export const COMPARISONS_MAX = 1_000_000
/** An ACL counts once for each filter that matches it, because the response lists it that often. */
export const MATCHES_MAX = 100_000

interface Search {
  readonly filter: AclFilter
  readonly matches: AccessControlEntry[]
}

/** The key null holds the filters that accept any value. */
type By<Value> = Map<string | null, Value>
/** By principal, host and resource name. */
type SearchIndex = By<By<By<Search[]>>>

/** Returns the ACLs of each filter, or null as soon as a limit is exceeded. */
export function matchFilters(filters: readonly AclFilter[], acls: Acls): (readonly AccessControlEntry[])[] | null {
  const searches = filters.map((filter): Search => ({ filter, matches: [] }))
  const index = indexOf(searches, acls)
  let comparisonsLeft = COMPARISONS_MAX + acls.byId.size
  let matchesLeft = MATCHES_MAX
  for (const entry of acls.byId.values()) {
    for (const candidates of candidatesOf(index, entry)) {
      comparisonsLeft -= candidates.length
      for (const { filter, matches } of candidates) {
        if (!filterMatches(filter, entry)) continue
        matches.push(entry)
        matchesLeft--
      }
    }
    if (comparisonsLeft < 0 || matchesLeft < 0) return null
  }
  return searches.map(({ matches }) => matches)
}

function indexOf(searches: readonly Search[], acls: Acls): SearchIndex {
  const index: SearchIndex = new Map()
  const prefixLengths = [...new Set([...acls.prefixLengths.values()].flatMap((lengths) => [...lengths.keys()]))]
  for (const search of searches) {
    const byHost = index.getOrInsertComputed(search.filter.principalFilter, () => new Map())
    const byName = byHost.getOrInsertComputed(search.filter.hostFilter, () => new Map())
    for (const name of namesOf(search.filter, prefixLengths)) byName.getOrInsertComputed(name, () => []).push(search)
  }
  return index
}

/** The resource names of the ACLs that can match, each once. */
function namesOf(filter: AclFilter, prefixLengths: readonly number[]): Iterable<string | null> {
  const name = filter.resourceNameFilter
  if (name === null || filter.patternTypeFilter !== PATTERN_MATCH) return [name]
  return new Set([name, WILDCARD, ...prefixLengths.map((length) => name.slice(0, length))])
}

function candidatesOf(index: SearchIndex, { principal, host, resourceName }: AccessControlEntry): Search[][] {
  const found: Search[][] = []
  for (const byHost of lookUp(index, principal))
    for (const byName of lookUp(byHost, host)) found.push(...lookUp(byName, resourceName))
  return found
}

function lookUp<Value>(map: By<Value>, key: string): Value[] {
  return [map.get(key), map.get(null)].filter((value) => value !== undefined)
}
