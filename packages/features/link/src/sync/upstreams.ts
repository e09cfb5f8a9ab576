/**
 * In a loop of links, a deleted ACL, quota or group setting returns from the next cluster. A link reaches only its own
 * source, so each cluster stores the paths by which that source gets them, and passes those on.
 */
import { ClientError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { LinkRecord, LinkUpstream } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { upstreamsOf } from '../source/access-entries.ts'
import { scopeOf } from '../source/link-scope.ts'
import type { LinkScope } from '../source/link-scope.ts'
import { isClusterDenial } from '../source/permissions.ts'
import { Ledger, MarkedNames } from './ledger.ts'

type Subject = LinkUpstream['subject']
type Path = Pick<LinkUpstream, 'subject' | 'clusterIds'>

const SUBJECTS = ['acls', 'quotas', 'groups'] as const

export function localUpstreams(ports: LinkPorts, visible: LinkScope): LinkUpstream[] {
  return [...ports.image().links.byId.values()].flatMap((link) => {
    const scope = scopeOf(link)
    const followed = new MarkedNames(ports, link, 'followed-group').entries
    const groupIds = followed.filter((groupId) => scope.group(groupId) && visible.group(groupId))
    const direct = SUBJECTS.map((subject): Path => ({ subject, clusterIds: [] }))
    return [...direct, ...new Ledger(ports, link, 'upstream').entries]
      .filter(({ subject }) => copies(link, subject))
      .map(({ subject, clusterIds }) => ({
        link: link.name,
        subject,
        clusterIds: [link.sourceClusterId, ...clusterIds],
        groupIds: subject === 'groups' ? groupIds : [],
      }))
  })
}

export async function storeUpstreams(ports: LinkPorts, link: LinkRecord, source: KafkaClient): Promise<void> {
  // Without this filter, the paths of a loop would grow for ever and outlast it.
  const open = (await upstreamsOf(source)).filter(({ clusterIds }) => !clusterIds.includes(ports.clusterId))
  await new Ledger(ports, link, 'upstream').set(open.map(({ subject, clusterIds }) => ({ subject, clusterIds })))
}

/** Describes a loop that the link closes for one of these subjects, or returns null. */
export async function accessLoop(
  ports: LinkPorts,
  link: LinkRecord,
  source: KafkaClient,
  subjects: readonly Subject[] = ['acls', 'quotas'],
): Promise<string | null> {
  const copied = subjects.filter((subject) => copies(link, subject))
  if (copied.length === 0) return null
  const loop = (await loopsOf(ports, source)).find(({ subject }) => copied.includes(subject))
  if (loop === undefined) return null
  const [next] = loop.clusterIds
  const route = next === ports.clusterId ? '' : ` through cluster ${next}`
  return `Link ${loop.link} of the source still copies the ACLs or quotas of this cluster${route}, so each side would restore what the other deletes. Give one of the links --no-acls and --no-quotas, with \`kavka link set\` if it exists, or end one with a cutover`
}

/** Links that are created at about the same time pass each other's check, so each round repeats it. */
export async function refuseLoop(
  ports: LinkPorts,
  link: LinkRecord,
  source: KafkaClient,
  subject: Subject,
): Promise<void> {
  const loop = await accessLoop(ports, link, source, [subject])
  if (loop !== null) throw new ClientError(loop)
}

/** The share groups whose settings the source may have copied from this cluster. */
export async function loopingGroups(ports: LinkPorts, source: KafkaClient): Promise<Set<string>> {
  return new Set((await loopsOf(ports, source)).flatMap(({ groupIds }) => groupIds))
}

async function loopsOf({ clusterId }: LinkPorts, source: KafkaClient): Promise<LinkUpstream[]> {
  const upstreams = await attempt(() => upstreamsOf(source))
  // Without Describe on the source cluster, the link cannot copy ACLs either.
  if (!upstreams.ok && !isClusterDenial(upstreams.error)) throw upstreams.error
  return upstreams.ok ? upstreams.value.filter(({ clusterIds }) => clusterIds.includes(clusterId)) : []
}

function copies({ state, copiesAcls, copiesQuotas, groupPattern }: LinkRecord, subject: Subject): boolean {
  return state !== 'ended' && { acls: copiesAcls, quotas: copiesQuotas, groups: groupPattern !== '' }[subject]
}
