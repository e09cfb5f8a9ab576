/** A source that is itself a copy has no writers, although the cluster behind it can. */
import type { KafkaClient } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { linksOf } from '../source/access-entries.ts'
import { chainedTopics } from '../sync/chained-topics.ts'

export async function upstreamWarnings(source: KafkaClient, promoted: readonly LinkedTopic[]): Promise<string[]> {
  // A link that copies only records can lack Describe on the source cluster.
  const links = await attempt(() => linksOf(source))
  const names = new Set(promoted.map(({ name }) => name))
  return (links.ok ? links.value : []).flatMap((link) => {
    const copies = link.topics.flatMap(({ name, state }) => (state === 'linked' && names.has(name) ? name : []))
    return copies.length === 0
      ? []
      : `The source copies these topics with its own link ${link.name}: ${copies.join(', ')}. The promotion does not check that link's lag or the producers behind it. Check that link's status, also for groups that need a review`
  })
}

export function chainWarnings(ports: LinkPorts, link: LinkRecord, failedOver: readonly LinkedTopic[]): string[] {
  const chained = chainedTopics(ports, link)
  const names = failedOver.map(({ name }) => name).filter((name) => chained.has(name))
  return names.length === 0
    ? []
    : [
        `At the last contact, the source copied these topics from another cluster: ${names.join(', ')}. This report omits that link's lag, problems and groups that need a review, so more can be missing`,
      ]
}
