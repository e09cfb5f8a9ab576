/** Finds the ACLs of a source that would open the topics of another source or of this cluster, and the reverse. */
import type { Acl, KafkaClient } from '@kavka/client'
import { linkFinding } from '@kavka/protocol'
import type { LinkFinding, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { topicsOfOtherSources } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { aclsOf } from '../source/access-entries.ts'
import { adoptionRule } from '../sync/access-scope.ts'
import { coversTopicOrSubject, namesOneOf } from '../sync/promoted-access.ts'

export async function mergedAccessFindings(
  ports: LinkPorts,
  link: LinkRecord,
  source: KafkaClient,
  copied: readonly { readonly name: string }[],
): Promise<LinkFinding[]> {
  const image = ports.image()
  const identified = { ...link, sourceClusterId: source.cluster.clusterId ?? '' }
  const others = topicsOfOtherSources(
    image,
    identified,
    copied.map(({ name }) => name),
  )
  const isAdoptable = adoptionRule(image, identified)
  const own = [...image.topics.byName.values()]
    .filter(({ id, name }) => !name.startsWith('__') && !image.links.topics.has(id))
    .map(({ name }) => name)
  // Another finding reports a failure to read the ACLs.
  const read = await attempt(() => Promise.all([aclsOf(source), aclsOf(ports.local)]))
  const [theirs, ours] = read.ok ? read.value : []
  const added = allowancesOnlyIn(link.copiesAcls ? theirs : [], ours)
  const patterns = added.filter((acl) => !namesOneOf(acl, others))
  return [
    ...findingOf(
      patterns,
      [...others],
      (names) =>
        `Wildcard, prefixed or subject ACLs of the source also give access to the records or schemas of these topics of other sources: ${names}. To prevent that, use --no-acls`,
    ),
    ...findingOf(
      added,
      own,
      (names) =>
        `ACLs of the source also give access to these topics of this cluster: ${names}. To prevent that, use --no-acls`,
    ),
    ...findingOf(
      theirs == null && others.size + own.length === 0 ? [] : allowancesOnlyIn(ours, theirs),
      copied.map(({ name }) => name),
      (names) =>
        `ACLs of this cluster that the source lacks give access to these topics of the source: ${names}. They may come from an earlier link or another source. Check them with \`kavka acl list\``,
    ),
    ...findingOf(
      allowancesOnlyIn(link.copiesAcls ? theirs : [], added).filter((acl) => !isAdoptable(acl)),
      copied.map(({ name }) => name),
      (names) =>
        `Both clusters already have wildcard or prefixed ACLs for these topics: ${names}. They also cover other topics here, so the link will not delete them if the source does. When you revoke one, do so in both clusters`,
    ),
  ]
}

type Acls = readonly Acl[] | null | undefined

function allowancesOnlyIn(acls: Acls, others: Acls): Acl[] {
  const shared = new Set(others?.map((acl) => JSON.stringify(acl)))
  return (acls ?? []).filter((acl) => acl.permission === 'ALLOW' && !shared.has(JSON.stringify(acl)))
}

function findingOf(
  acls: readonly Acl[],
  topics: readonly string[],
  messageOf: (names: string) => string,
): LinkFinding[] {
  const opened = topics.filter((name) => acls.some((acl) => coversTopicOrSubject(acl, name)))
  return opened.length === 0 ? [] : [linkFinding('acls-differ', 'acls', messageOf(opened.join(', ')))]
}
