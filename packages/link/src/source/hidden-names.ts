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
import type { Source } from './source.ts'

const INNERMOST_GROUP = /\([^()]*\)|\[[^[\]]*\]/
const LITERAL_START = /^(?:(?:[\w-]|\\[._-])(?![?*{]))*/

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
  // The source authorizes `pay*` like any topic with that prefix and without ACLs of its own.
  const denied = new Set(await hiddenAmong(source, names))
  return names.filter((name) => denied.has(name) || (acls === null && isPrefix(name)))
}

/** Every topic that the link selects has the same ACLs as one of these names. */
export function namesToProbe(link: LinkRecord, acls: readonly Pick<Acl, 'resourceName' | 'patternType'>[]): string[] {
  const selected = namesOfPattern(link.topicPattern)
  const prefixes = selected.filter(isPrefix).map((name) => name.slice(0, -1))
  const scope = scopeOf(link)
  const unexcluded = scopeOf({ ...link, topicPattern: '.*' })
  const ofAcls = acls.map(({ resourceName, patternType }) => resourceName + (patternType === 'PREFIXED' ? '*' : ''))
  return [...new Set([...selected, ...ofAcls])]
    .filter((name) =>
      isPrefix(name) ? unexcluded.topic(name) && prefixes.some((one) => name.startsWith(one)) : scope.topic(name),
    )
    .toSorted()
}

/** The result can cover more topics than the pattern. */
function namesOfPattern(pattern: string): string[] {
  if (INNERMOST_GROUP.test(pattern)) return namesOfPattern(pattern.replace(INNERMOST_GROUP, '.'))
  return pattern.split('|').map((anchored) => {
    const alternative = anchored.replace(/^\^|\$$/g, '')
    const [start] = LITERAL_START.exec(alternative)!
    return start.replaceAll('\\', '') + (start === alternative ? '' : '*')
  })
}

function isPrefix(name: string): boolean {
  return name.endsWith('*')
}

export function hiddenNameWarnings(names: readonly string[]): string[] {
  return names.length === 0
    ? []
    : [
        `The link can miss topics with these names, where * stands for any text: ${names.join(', ')}. In the source, its principal lacks Describe on them, or cannot read their ACLs. Grant Describe on these topics and on the cluster, or compare the link's topics with your own list`,
      ]
}
