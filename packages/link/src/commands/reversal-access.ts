/** Passes this cluster's ACLs and quotas to a reversed link. */
import { counted, listed } from '@kavka/client'
import type { Acl } from '@kavka/client'
import { topicsCutFrom } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf, oppositeLinks, quotasOf } from '../source/access-entries.ts'
import type { QuotaValue } from '../source/access-entries.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { Source } from '../source/source.ts'
import { independentTopics } from '../sync/access-scope.ts'
import { Ledger } from '../sync/ledger.ts'
import { namesOneOf, PromotedAccess } from '../sync/promoted-access.ts'
import { entryText, quotaKeyOf } from '../sync/sync-access.ts'
import { invalid } from './command.ts'

type Entry = Acl | QuotaValue

/** The standby has copied the ACLs of a migration. While both links list one, neither source can revoke it. */
export function refuseSecondAclSource(ports: LinkPorts, link: LinkRecord): void {
  const { links } = ports.image()
  const scope = scopeOf(link)
  for (const other of link.copiesAcls ? links.byId.values() : []) {
    if (other.state === 'ended' || !other.copiesAcls || other.sourceClusterId === link.sourceClusterId) continue
    const names = [...topicsCutFrom(links, other.sourceClusterId)].filter((name) => scope.topic(name))
    if (names.length > 0 && new Ledger(ports, other, 'acl').entries.length > 0)
      throw invalid(
        `Link ${other.name} still copies the ACLs of the former source of these topics: ${listed(names)}. The new source could not revoke those ACLs. End that link, run \`kavka link set ${other.name} --no-acls\`, or use --no-acls for the reversal. You must then maintain the ACLs for the topics of that link yourself, including new topics`,
      )
  }
}

/**
 * Finds the local entries that the source lacks. If the former link has copied them, they were deleted after
 * the cutover, and `adopt` has this link delete them too.
 */
export async function entriesDeletedInSource(
  ports: LinkPorts,
  link: LinkRecord,
  { client }: Source,
  reversing: readonly string[],
) {
  const former = link.copiesAcls || link.copiesQuotas ? await oppositeLinks(ports, client) : []
  const warnings = new Map<string, string>()
  // The ACLs of these topics are listed too, so that they are deleted if the link replaces the topic.
  const unreversed = new PromotedAccess(independentTopics(ports.image(), link, reversing), [], [])
  const reversed = new Set(reversing)
  const adoptions: (() => Promise<void>)[] = []
  for (const [kind, setting, read] of [
    ['acl', 'copiesAcls', aclsOf],
    ['quota', 'copiesQuotas', quotasOf],
  ] as const) {
    const theirs = link[setting] ? await read(client) : null
    if (theirs === null) continue
    const kept = new Set(theirs.map((one) => JSON.stringify(one)))
    const ledger = new Ledger(ports, link, kind)
    // If this link listed the entries of another source, that source could no longer delete them.
    const isForeign = (one: Entry): boolean =>
      ledger.isOfOtherSource(one) && !('permission' in one && one.permission === 'ALLOW' && namesOneOf(one, reversed))
    const ours = [...((await read(ports.local)) ?? [])]
    const wasCopied = former.some((one) => one[setting])
    const quotas = new Set(theirs.flatMap((one) => ('permission' in one ? [] : quotaKeyOf(one))))
    const compare = (entries: readonly Entry[]): void => {
      const extra = entries.filter((one) =>
        'permission' in one
          ? !kept.has(JSON.stringify(one)) && unreversed.isFollowed(one)
          : !quotas.has(quotaKeyOf(one)),
      )
      for (const [key, some, verb, reason] of [
        [kind, extra.filter((one) => !isForeign(one)), wasCopied ? 'deletes' : 'keeps', 'only this cluster has'],
        [`foreign ${kind}`, extra.filter(isForeign), 'keeps', 'its source lacks, but another link has copied'],
      ] as const)
        if (some.length > 0)
          warnings.set(
            key,
            `The link ${verb} ${counted(some.length, kind === 'acl' ? 'ACL' : kind)} that ${reason}: ${some.map(entryText).join(', ')}`,
          )
    }
    compare(ours)
    adoptions.push(async () => {
      // An ALLOW that was created here during the command would otherwise outlast the DENY that limits it.
      const current = [...((await read(ports.local)) ?? [])]
      const earlier = new Set(ours.map((one) => JSON.stringify(one)))
      compare(current.filter((one) => earlier.has(JSON.stringify(one)) || !ledger.has(one)))
      // The source can delete a shared entry before the link's first round.
      await ledger.add(current.filter((one) => (wasCopied && !isForeign(one)) || kept.has(JSON.stringify(one))))
    })
  }
  return { warnings: () => [...warnings.values()], adopt: () => Promise.all(adoptions.map((adopt) => adopt())) }
}
