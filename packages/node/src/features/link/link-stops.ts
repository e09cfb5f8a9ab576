import type { MetadataImage } from '@kavka/controller'
import type { LinkStopEvidence } from '@kavka/protocol'

/** The linked topics that have stopped partitions. */
export function linkStopsOf({ links }: MetadataImage): LinkStopEvidence[] {
  if (links.byId.size === 0) return []
  return [...links.topics.values()].flatMap(({ linkId, name, state, partitions }) => {
    const link = links.byId.get(linkId)
    if (link === undefined || state !== 'linked') return []
    const stopped = [...partitions.values()].filter((one) => one.state === 'stopped')
    if (stopped.length === 0) return []
    const { partition, stop } = stopped[0]!
    return [{ link: link.name, topic: name, count: stopped.length, partition, message: stop.message }]
  })
}
