/** A standby has copied the ACLs of a migration. While the links from both list one, neither source can revoke it. */
import { topicsCutFrom } from '@kavka/controller'
import { listed } from '@kavka/operations'
import type { LinkRecord } from '@kavka/protocol'
import { topicsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from '../source/link-scope.ts'
import { Ledger } from '../sync/ledger.ts'
import { invalid } from './command.ts'

/** Call it before a link begins to copy ACLs. That link can be the reversal or the migration. */
export function refuseSecondAclSource(ports: LinkPorts, link: LinkRecord): void {
  const image = ports.image()
  const scope = scopeOf(link)
  const ownCutovers = topicsCutFrom(image.links, link.sourceClusterId)
  for (const other of link.copiesAcls ? image.links.byId.values() : []) {
    if (other.state === 'ended' || !other.copiesAcls || other.sourceClusterId === link.sourceClusterId) continue
    const hasAcls = (one: LinkRecord): boolean => new Ledger(ports, one, 'acl').entries.length > 0
    const migrated = [...topicsCutFrom(image.links, other.sourceClusterId)].filter((name) => scope.topic(name))
    if (link.isReversed && migrated.length > 0 && hasAcls(other))
      throw invalid(
        `Link ${other.name} still copies the ACLs of the former source of these topics: ${listed(migrated)}. The new source could not revoke those ACLs. End that link, run \`kavka link set ${other.name} --no-acls\`, or use --no-acls for the reversal. You must then maintain the ACLs for the topics of that link yourself, including new topics`,
      )
    const reversed = topicsOf(image, other).filter(({ name, state }) => state === 'linked' && ownCutovers.has(name))
    if (other.isReversed && reversed.length > 0 && (hasAcls(other) || hasAcls(link)))
      throw invalid(
        `Link ${other.name} now copies the ACLs of these former topics of this source: ${listed(reversed.map(({ name }) => name))}. Neither source could revoke an ACL that both have. Use --no-acls, or first promote link ${other.name}`,
      )
  }
}
