/**
 * Decides a link's changes of ACLs and quotas. A plain CreateAcls could arrive after the link has deleted the entry
 * again, and the ACL would then stay as a local one.
 */
import { ErrorCode } from '@kavka/protocol'
import type { LinkRecord } from '@kavka/protocol'
import { decideCreateAcls } from '../acls/create-acls.ts'
import { decideDeleteAcls } from '../acls/delete-acls.ts'
import type { DecisionContext } from '../decision.ts'
import { ledgerOf } from '../link-ledger.ts'
import { ledgerRecord } from '../links-part.ts'
import { decideAlterClientQuotas } from '../quotas/alter-client-quotas.ts'
import { rejected, updated } from '../runner-updates.ts'
import type { Update } from '../runner-updates.ts'
import type { AccessRequest, CopiedAccess } from './link-change.ts'

export function decideCopiedAccess(context: DecisionContext, link: LinkRecord, change: CopiedAccess): Update {
  const { linkId, name, version } = link
  const { entries, isRemoved } = change
  const ledger = ledgerOf(context.image.links, linkId)
  if (change.version !== version || !entries.every((entry) => ledger.has(entry)))
    return rejected(ErrorCode.INVALID_UPDATE_VERSION, `Link ${name} has changed meanwhile`)
  const { records, outcomes = [] } = decideRequest(context, change.request)
  // An invalid entry must not hold back the others.
  for (const { errorCode = ErrorCode.NONE, errorMessage = null } of outcomes)
    if (errorCode !== ErrorCode.NONE) return { ...rejected(errorCode, errorMessage), records }
  const unlisted = isRemoved ? entries.map((entry) => ledgerRecord(linkId, entry, true)) : []
  return updated([...records, ...unlisted])
}

function decideRequest(context: DecisionContext, request: AccessRequest) {
  const { offset } = context.image
  if ('creations' in request) {
    const decision = decideCreateAcls(context, request)
    return { records: decision.records, outcomes: decision.respond(offset).results }
  }
  if ('filters' in request) {
    const decision = decideDeleteAcls(context, request)
    return { records: decision.records, outcomes: decision.respond(offset).filterResults }
  }
  const decision = decideAlterClientQuotas(context, request)
  return { records: decision.records, outcomes: decision.respond(offset).entries }
}
