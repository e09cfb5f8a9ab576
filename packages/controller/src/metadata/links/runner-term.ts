/**
 * A runner begins a term before it reads the source, and names it in each change. A stalled runner can resume with old
 * values after its successor has copied newer ones. A broker ID would not fence it, because it becomes the runner
 * again. A term also ends with the version of its link. The link's ledger stores it.
 */
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord, Uuid } from '@kavka/protocol'
import type { MetadataImage } from '../image.ts'
import { ledgerOf } from '../link-ledger.ts'
import { ledgerRecord } from '../links-part.ts'
import type { Links } from '../links-part.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import type { NewTerm } from './link-change.ts'

export const TERM_ENDED = 'The link or its runner has changed meanwhile'

export function isCurrentTerm(links: Links, linkId: Uuid, term: Uuid): boolean {
  const last = lastTermOf(links, linkId)?.value
  return last?.term === term && last.version === links.byId.get(linkId)?.version
}

export function newTerm(links: Links, { linkId, version }: LinkRecord, term: Uuid): NewTerm {
  return { kind: 'term', term, version, previous: lastTermOf(links, linkId) }
}

export function decideTerm(image: MetadataImage, link: LinkRecord, { term, version, previous }: NewTerm): Update {
  const { linkId } = link
  if (isCurrentTerm(image.links, linkId, term)) return updated([])
  const last = lastTermOf(image.links, linkId)
  if (version !== link.version || previous?.value.term !== last?.value.term)
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, TERM_ENDED)
  const ended = last === null ? [] : [ledgerRecord(linkId, last, true)]
  return updated([...ended, ledgerRecord(linkId, { kind: 'term', value: { version, term } }, false)])
}

function lastTermOf(links: Links, linkId: Uuid): NewTerm['previous'] {
  const [value] = ledgerOf(links, linkId).values('term')
  return value === undefined ? null : { kind: 'term', value }
}
