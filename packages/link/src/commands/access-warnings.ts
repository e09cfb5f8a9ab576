/** Names the access that a cutover gives beyond the source's ACLs. */
import type { LinkedTopic } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { Ledger } from '../sync/ledger.ts'
import type { LinkRunner } from '../sync/link-runner.ts'
import { coversTopicOrSubject } from '../sync/promoted-access.ts'
import { entryText } from '../sync/sync-access.ts'

/** It does not contact the source, so that a failover can use it too. */
export async function accessWarnings(
  ports: LinkPorts,
  link: LinkRecord,
  topics: readonly LinkedTopic[],
): Promise<string[]> {
  if (topics.length === 0 || !mayGiveAccess(ports)) return []
  if (!link.copiesAcls) return otherLinkWarnings(ports, link)
  const acls = await attempt(() => aclsOf(ports.local))
  if (!acls.ok) return [`Failed to check the ACLs of this cluster: ${acls.error.message}`]
  const ledger = new Ledger(ports, link, 'acl')
  const local = (acls.value ?? []).filter(
    (acl) =>
      acl.permission === 'ALLOW' && !ledger.has(acl) && topics.some(({ name }) => coversTopicOrSubject(acl, name)),
  )
  return local.length === 0
    ? []
    : [
        `These ACLs give access to the topics, but have not followed the source, because this link has not copied them: ${local.map(entryText).join(', ')}. Check them with \`kavka acl list\``,
      ]
}

/** For a failover. */
export function staleAclWarnings(ports: LinkPorts, { link, report, hasIncompleteAcls }: LinkRunner): string[] {
  if (hasIncompleteAcls)
    return ['The last copy of the ACLs was incomplete, so revoked access may remain. Check `kavka acl list`']
  const isCutOff = report.groupsAgeMs === null || report.problems.some(({ subject }) => subject === 'source')
  return link.copiesAcls && isCutOff && mayGiveAccess(ports)
    ? ['The link is not reading the ACLs of its source, so access that was revoked there meanwhile remains here']
    : []
}

/** The other link can be paused or between two rounds, and it stops following the topics' ACLs at their cutover. */
function otherLinkWarnings({ image }: LinkPorts, link: LinkRecord): string[] {
  return [...image().links.byId.values()]
    .filter(({ copiesAcls, sourceClusterId }) => copiesAcls && sourceClusterId === link.sourceClusterId)
    .map(
      ({ name, state }) =>
        `The ACLs come from link ${name}${state === 'ended' ? ', which has ended' : ''}, so this command does not check them, and revoked access may remain. Compare \`kavka acl list\` with the source`,
    )
}

function mayGiveAccess({ image, config }: LinkPorts): boolean {
  return image().acls.byId.size > 0 || config().allowEveryoneIfNoAclFound
}
