/** A source that is itself a copy has no writers, although the cluster behind it can. */
import type { KafkaClient } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { attempt } from '../attempts.ts'
import { linksOf } from '../source/access-entries.ts'

export async function upstreamWarnings(source: KafkaClient, promoted: readonly LinkedTopic[]): Promise<string[]> {
  // A link that copies only records can lack Describe on the source cluster.
  const links = await attempt(() => linksOf(source))
  const names = new Set(promoted.map(({ name }) => name))
  return (links.ok ? links.value : []).flatMap((link) => {
    const copies = link.topics.flatMap(({ name, state }) => (state === 'linked' && names.has(name) ? name : []))
    return copies.length === 0
      ? []
      : `The source copies these topics with its own link ${link.name}: ${copies.join(', ')}. The promotion does not check that link's lag or the producers behind it`
  })
}
