/** Names the ACLs of this cluster that give more or less access after a cutover than the operator may expect. */
import type { Acl } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { Ledger } from '../sync/ledger.ts'
import type { LinkRunner } from '../runner/link-runner.ts'
import { coversTopicOrSubject } from '../sync/promoted-access.ts'
import { entryText } from '../sync/sync-access.ts'

const finding = (message: string): LinkFinding => linkFinding('acls-differ', 'acls', message)

/** It does not contact the source, so that a failover can use it too. */
export async function accessFindings(
  ports: LinkPorts,
  link: LinkRecord,
  topics: readonly LinkedTopic[],
): Promise<LinkFinding[]> {
  if (topics.length === 0 || !mayGiveAccess(ports)) return []
  const read = await attempt(() => aclsOf(ports.local))
  if (!read.ok)
    return [linkFinding('not-checked', 'acls', `Failed to check the ACLs of this cluster: ${read.error.message}`)]
  const acls = (read.value ?? []).filter((acl) => topics.some(({ name }) => coversTopicOrSubject(acl, name)))
  const ledger = new Ledger(ports, link, 'acl')
  const local = acls.filter((acl) => link.copiesAcls && acl.permission === 'ALLOW' && !ledger.has(acl))
  const locks = acls.filter((acl) => acl.permission === 'DENY' && locksOutProducer(acl, acls))
  const lists = [
    [
      local,
      'These ACLs give access to the topics, but have not followed the source, because this link has not copied them',
      'Check them with `kavka acl list`',
    ],
    [
      locks,
      'These ACLs deny Write in this cluster too',
      'If they were meant to lock only the source, delete them here after the cutover',
    ],
  ] as const
  return [
    ...lists.flatMap(([some, fact, advice]) =>
      some.length === 0 ? [] : finding(`${fact}: ${some.map(entryText).join(', ')}. ${advice}`),
    ),
    ...(link.copiesAcls ? [] : otherLinkFindings(ports, link)),
  ]
}

/** A DENY that cancels a principal's own ALLOW is rarely a permanent rule. */
function locksOutProducer(denial: Acl, acls: readonly Acl[]): boolean {
  const isWrite = ({ operation }: Acl): boolean => operation === 'WRITE' || operation === 'ALL'
  const isCancelled = (acl: Acl): boolean =>
    acl.permission === 'ALLOW' && acl.principal === denial.principal && isWrite(acl)
  return isWrite(denial) && (denial.principal === 'User:*' || acls.some(isCancelled))
}

/** For a failover. */
export function staleAclFindings(ports: LinkPorts, { link, report, hasIncompleteAcls }: LinkRunner): LinkFinding[] {
  if (hasIncompleteAcls)
    return [finding('The last copy of the ACLs was incomplete, so revoked access may remain. Check `kavka acl list`')]
  const isCutOff = report.groupsAgeMs === null || report.problems.some(({ subject }) => subject === 'source')
  return link.copiesAcls && isCutOff && mayGiveAccess(ports)
    ? [
        finding(
          'The link is not reading the ACLs of its source, so access that was revoked there meanwhile remains here',
        ),
      ]
    : []
}

/** The other link can be paused or between two rounds, and it stops following the topics' ACLs at their cutover. */
function otherLinkFindings({ image }: LinkPorts, link: LinkRecord): LinkFinding[] {
  return [...image().links.byId.values()]
    .filter(({ copiesAcls, sourceClusterId }) => copiesAcls && sourceClusterId === link.sourceClusterId)
    .map(({ name, state }) =>
      finding(
        `The ACLs come from link ${name}${state === 'ended' ? ', which has ended' : ''}, so this command does not check them, and revoked access may remain. Compare \`kavka acl list\` with the source`,
      ),
    )
}

function mayGiveAccess({ image, config }: LinkPorts): boolean {
  return image().acls.byId.size > 0 || config().allowEveryoneIfNoAclFound
}
