/** Names the access that a cutover gives beyond the source's ACLs. */
import type { LinkedTopic } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { Ledger } from '../sync/ledger.ts'
import { coversTopicOrSubject } from '../sync/promoted-access.ts'
import { entryText } from '../sync/sync-access.ts'

/** It does not contact the source, so that a failover can use it too. */
export async function accessWarnings(
  ports: LinkPorts,
  link: LinkRecord,
  topics: readonly LinkedTopic[],
): Promise<string[]> {
  if (!link.copiesAcls || topics.length === 0 || ports.image().acls.byId.size === 0) return []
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
