/** The topics that are read-only copies in the source too. A failover cannot ask the source for them. */
import { describeLinkOrigins } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from '../source/link-scope.ts'
import { MarkedNames } from './ledger.ts'

export function chainedTopics(ports: LinkPorts, link: LinkRecord): MarkedNames {
  return new MarkedNames(ports, link, 'chained-topic')
}

/** Throws for a source that is not Kavka. */
export async function storeChainedTopics(ports: LinkPorts, link: LinkRecord, source: KafkaClient): Promise<void> {
  const scope = scopeOf(link)
  const copies = (await describeLinkOrigins(source)).filter(
    ({ name, sourceClusterId, partitions }) =>
      scope.topic(name) && sourceClusterId !== ports.clusterId && partitions.some(({ cutOffset }) => cutOffset < 0),
  )
  await chainedTopics(ports, link).set(copies.map(({ name }) => name))
}
