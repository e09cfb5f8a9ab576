/**
 * Finds the names under which the source can have topics that the link has never seen. The source omits such a topic
 * from a full list, and denies a request for its name whether or not it exists. A final `*` marks a prefix.
 */
import { BrokerError } from '@kavka/client'
import type { Acl } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import { aclsOf } from './access-entries.ts'
import { hiddenAmong } from './hidden-topics.ts'
import { scopeOf } from './link-scope.ts'
import { namesOfPattern, prefixMatcher } from './pattern-names.ts'
import type { Source } from './source.ts'

/** No topic can have this suffix. `*` would not do, because operators put it into the names of ACLs by mistake. */
const PROBE_SUFFIX = '~kavka-link'
const DETAILED_NAMES_MAX = 20
const TOPIC_CHARACTERS = /^[\w.-]+$/

/** Null if the source rejects the request. */
export async function topicAclsOf({ client }: Source): Promise<Acl[] | null> {
  try {
    return ((await aclsOf(client)) ?? []).filter(({ resourceType }) => resourceType === 'TOPIC')
  } catch (error) {
    if (error instanceof BrokerError) return null
    throw error
  }
}

export async function hiddenNames(link: LinkRecord, source: Source, acls: readonly Acl[] | null): Promise<string[]> {
  const names = namesToProbe(link, acls ?? [])
  const denied = new Set(await hiddenAmong(source, names.map(probeOf)))
  return shortened(names.filter((name) => denied.has(probeOf(name)) || (acls === null && isPrefix(name))))
}

/** A long list omits the names that one of its prefixes covers. They follow that prefix, because `*` sorts first. */
export function shortened(sorted: readonly string[]): string[] {
  if (sorted.length <= DETAILED_NAMES_MAX) return [...sorted]
  const kept: string[] = []
  for (const name of sorted) {
    const last = kept.at(-1) ?? ''
    if (!isPrefix(last) || !name.startsWith(last.slice(0, -1))) kept.push(name)
  }
  return kept
}

/** Every topic that the link selects has the same ACLs as one of these names. */
export function namesToProbe(link: LinkRecord, acls: readonly Pick<Acl, 'resourceName' | 'patternType'>[]): string[] {
  const selected = namesOfPattern(link.topicPattern)
  const prefixes = selected.filter(isPrefix).map((name) => name.slice(0, -1))
  const scope = scopeOf(link)
  const isExcluded = prefixMatcher(`__.*|${link.excludePattern}`)
  const ofAcls = acls
    .filter(({ resourceName }) => TOPIC_CHARACTERS.test(resourceName))
    .map(({ resourceName, patternType }) => resourceName + (patternType === 'PREFIXED' ? '*' : ''))
  return [...new Set([...selected, ...ofAcls])]
    .filter((name) =>
      isPrefix(name)
        ? !isExcluded(name.slice(0, -1)) && prefixes.some((one) => name.startsWith(one))
        : scope.topic(name),
    )
    .toSorted()
}

/** The source authorizes a prefix's probe like any topic that has this prefix and no ACLs of its own. */
function probeOf(name: string): string {
  return isPrefix(name) ? name.slice(0, -1) + PROBE_SUFFIX : name
}

function isPrefix(name: string): boolean {
  return name.endsWith('*')
}
