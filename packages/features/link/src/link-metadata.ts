/** Reads and changes the metadata of a link. */
import { BrokerError, throwUnlessNone } from '@kavka/client'
import { currentTopicId, nodeRequest, storedStop, updateLinkRequest } from '@kavka/controller'
import type { LinkChange, LinkedPartition, LinkedTopic, MetadataImage } from '@kavka/controller'
import { ApiKey, ErrorCode, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, UpdateLinkResponse, Uuid } from '@kavka/protocol'
import type { LinkPorts } from './link-ports.ts'

const REQUEST_TIMEOUT_MS = 10_000

export type NamedPartition = LinkedPartition & { readonly topic: string }
export type NamedStop = Extract<NamedPartition, { state: 'stopped' }>

export class ControllerTimeoutError extends BrokerError {
  constructor() {
    super(ErrorCode.REQUEST_TIMED_OUT, 'The active controller did not respond. Repeat the command')
  }
}

/** Resolves when this broker's metadata shows the result. After REQUEST_TIMED_OUT, the change may still take effect. */
export async function changeLink(ports: LinkPorts, linkId: Uuid, change: LinkChange): Promise<void> {
  const { nodeId, controller, changes, image, scheduler, stopped } = ports
  if (stopped.count > 0) throw new BrokerError(ErrorCode.NOT_COORDINATOR, `Broker ${nodeId} is stopping`)
  const sender = { brokerId: nodeId, linkId, term: ports.term ?? ZERO_UUID }
  const request = updateLinkRequest(sender, change)
  const reply = await controller.request(
    nodeRequest(nodeId, { apiKey: ApiKey.UpdateLink, ...request }),
    REQUEST_TIMEOUT_MS,
  )
  if (reply.kind !== 'answered') throw new ControllerTimeoutError()
  const { errorCode, errorMessage, metadataOffset } = reply.body as UpdateLinkResponse
  if (errorCode === ErrorCode.UNSUPPORTED_VERSION)
    throw new BrokerError(
      errorCode,
      errorMessage ?? 'The active controller runs a version without cluster links. Upgrade all nodes first',
    )
  throwUnlessNone(errorCode, errorMessage)
  await changes.until(() => image().offset >= metadataOffset || stopped.count > 0, scheduler, REQUEST_TIMEOUT_MS)
  if (image().offset < metadataOffset)
    throw new BrokerError(ErrorCode.REQUEST_TIMED_OUT, `Broker ${nodeId} has stale metadata`)
}

/** The existing topics of a link, sorted by name. */
export function topicsOf({ links, topics }: MetadataImage, { linkId }: Pick<LinkRecord, 'linkId'>): LinkedTopic[] {
  return [...links.topics.values()]
    .filter((topic) => topic.linkId === linkId && topics.byId.has(topic.topicId))
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
}

/** The topics that `recopy` has deleted, while they are in the trash or not copied again. Names can repeat. */
export function discardedTopicsOf({ links }: MetadataImage, { linkId }: Pick<LinkRecord, 'linkId'>): LinkedTopic[] {
  return [...links.topics.values()].filter((topic) => topic.linkId === linkId && topic.state === 'discarded')
}

/**
 * The names of the topics that links have copied from other clusters. A topic in the trash counts until another one
 * takes its name, as those in `joining` are about to. A reversed link shares its history.
 */
export function topicsOfOtherSources(image: MetadataImage, link: LinkRecord, joining: readonly string[]): Set<string> {
  const taken = new Set(joining)
  const others = [...image.links.topics.values()].filter(({ topicId, name, sourceClusterId }) => {
    if (sourceClusterId === link.sourceClusterId) return false
    const [id, live] = [currentTopicId(image, topicId), image.topics.byName.get(name)]
    return live === undefined ? image.trash.has(id) && !taken.has(name) : live.id === id
  })
  return new Set(link.isReversed ? [] : others.map(({ name }) => name))
}

export function partitionsOf({ name, partitions }: LinkedTopic): NamedPartition[] {
  return Array.from({ length: partitions.size }, (_, partition) => ({ ...partitions.get(partition)!, topic: name }))
}

/** A verification has failed, so the topic and its source may not share the records below the cutover. */
export function hasKnownDifference({ partitions }: LinkedTopic): boolean {
  return partitions.values().some((one) => storedStop(one)?.reason === 'different' || one.history.hasAcceptedDifference)
}
