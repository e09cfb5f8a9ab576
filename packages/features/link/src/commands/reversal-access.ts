/** Passes this cluster's ACLs and quotas to a reversed link. */
import type { Acl } from '@kavka/client'
import { counted } from '@kavka/operations'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf, oppositeLinks, quotasOf } from '../source/access-entries.ts'
import type { QuotaValue } from '../source/access-entries.ts'
import type { Source } from '../source/source.ts'
import { independentTopics } from '../sync/access-scope.ts'
import { Ledger } from '../sync/ledger.ts'
import { namesOneOf, PromotedAccess } from '../sync/promoted-access.ts'
import { entryText, quotaKeyOf } from '../sync/sync-access.ts'

type Entry = Acl | QuotaValue

/**
 * Finds the local entries that the source lacks. If a former link has copied them in either direction, they were
 * deleted after the cutover, and `adopt` has this link delete them too.
 */
export async function entriesDeletedInSource(
  ports: LinkPorts,
  link: LinkRecord,
  { client }: Source,
  reversing: readonly string[],
) {
  const former = link.copiesAcls || link.copiesQuotas ? await oppositeLinks(ports, client) : []
  const beforeDrill = [...ports.image().links.byId.values()].filter(
    ({ state, sourceClusterId }) => state === 'ended' && sourceClusterId === link.sourceClusterId,
  )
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
    const hasCopiedAll = former.some((one) => one[setting])
    const wasCopied = (one: Entry): boolean => hasCopiedAll || beforeDrill.some((ended) => ledger.has(one, ended))
    const quotas = new Set(theirs.flatMap((one) => ('permission' in one ? [] : quotaKeyOf(one))))
    const compare = (entries: readonly Entry[]): void => {
      const extra = entries.filter((one) =>
        'permission' in one
          ? !kept.has(JSON.stringify(one)) && unreversed.isFollowed(one)
          : !quotas.has(quotaKeyOf(one)),
      )
      const isDeleted = (one: Entry): boolean => wasCopied(one) && !isForeign(one)
      for (const [verb, some] of [
        ['deletes', extra.filter(isDeleted)],
        ['keeps', extra.filter((one) => !isDeleted(one))],
      ] as const)
        if (some.length > 0)
          warnings.set(
            `${verb} ${kind}`,
            `The link ${verb} ${counted(some.length, kind === 'acl' ? 'ACL' : kind)} that only this cluster has: ${some.map(entryText).join(', ')}`,
          )
    }
    compare(ours)
    adoptions.push(async () => {
      // An ALLOW that was created here during the command would otherwise outlast the DENY that limits it.
      const current = [...((await read(ports.local)) ?? [])]
      const earlier = new Set(ours.map((one) => JSON.stringify(one)))
      compare(current.filter((one) => earlier.has(JSON.stringify(one)) || !ledger.has(one)))
      // The source can delete a shared entry before the link's first round.
      await ledger.add(current.filter((one) => (wasCopied(one) && !isForeign(one)) || kept.has(JSON.stringify(one))))
    })
  }
  return { warnings: () => [...warnings.values()], adopt: () => Promise.all(adoptions.map((adopt) => adopt())) }
}
