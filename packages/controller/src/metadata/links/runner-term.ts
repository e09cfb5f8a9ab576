/**
 * A runner begins a term before it reads the source, and names it in each change. A stalled runner can resume with old
 * values after its successor has copied newer ones. A broker ID would not fence it, because it becomes the runner
 * again. A term also ends with the version of its link. The link's ledger stores it.
 */
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord, Uuid } from '@kavka/protocol'
import type { Links } from '../links-part.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import type { NewTerm } from './link-change.ts'

const PREFIX = 'term '
export const TERM_ENDED = 'The link or its runner has changed meanwhile'

export function isCurrentTerm({ byId, entries }: Links, linkId: Uuid, term: Uuid): boolean {
  const link = byId.get(linkId)
  return link !== undefined && entries.get(linkId)?.has(entryOf(link, term)) === true
}

export function newTerm(links: Links, { linkId, version }: LinkRecord, term: Uuid): NewTerm {
  return { kind: 'term', term, version, previous: lastEntryOf(links, linkId) }
}

export function decideTerm(links: Links, link: LinkRecord, { term, version, previous }: NewTerm): Update {
  const { linkId } = link
  if (isCurrentTerm(links, linkId, term)) return updated([])
  if (version !== link.version || previous !== lastEntryOf(links, linkId))
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, TERM_ENDED)
  const ended = previous === null ? [] : [{ kind: 'link-entry', linkId, entry: previous, isRemoved: true } as const]
  return updated([...ended, { kind: 'link-entry', linkId, entry: entryOf(link, term), isRemoved: false }])
}

function entryOf({ version }: LinkRecord, term: Uuid): string {
  return `${PREFIX}${version} ${term}`
}

function lastEntryOf({ entries }: Links, linkId: Uuid): string | null {
  return [...(entries.get(linkId)?.keys() ?? [])].find((entry) => entry.startsWith(PREFIX)) ?? null
}
