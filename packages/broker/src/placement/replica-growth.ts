/** Finds the operation that adds replicas to topics which were created while the cluster had too few brokers. */
import {
  hostCount,
  isActive,
  isBrokerCordoned,
  isReassigning,
  minInsyncReplicas,
  modeOf,
  readOnlyReason,
  wantedReplicas,
} from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { BrokerConfig } from '@kavka/kernel'
import { placementIntent } from '@kavka/protocol'
import type { PlacementIntent } from '@kavka/protocol'

/** The operation's record lists its topics, and is written again at every step. */
const TOPICS_MAX = 200

/** The search visits every topic, and the idle runner asks again and again. */
const found = new WeakMap<MetadataImage, { readonly config: BrokerConfig; readonly intent: PlacementIntent | null }>()

/** Returns null if no topic can gain a replica now. One operation has one factor, so other topics follow later. */
export function growthIntent(image: MetadataImage, config: BrokerConfig): PlacementIntent | null {
  if (found.get(image)?.config !== config) found.set(image, { config, intent: findGrowth(image, config) })
  return found.get(image)!.intent
}

function findGrowth(image: MetadataImage, config: BrokerConfig): PlacementIntent | null {
  const hosts = hostCount(
    image,
    image.brokers
      .keys()
      .filter((id) => isActive(image, id) && modeOf(image, id) === null && !isBrokerCordoned(image, id)),
  )
  if (hosts < 2) return null
  const byFactor = new Map<number, string[]>()
  for (const topic of image.topics.byId.values()) {
    const { id, name, partitions } = topic
    if (partitions.every(({ replicas }) => replicas.length >= hosts)) continue
    const wanted = wantedReplicas(image, config, topic)
    if (wanted === null || readOnlyReason(image.links, id) !== null) continue
    const factor = Math.min(wanted, hosts)
    // After such an intermediate step, writes would need every replica.
    if (factor < wanted && minInsyncReplicas(image, { config }, name) >= factor) continue
    // The operation would remove replicas above its factor.
    const isReady = partitions.every(
      (one) => one.leader !== null && !isReassigning(one) && one.replicas.length <= factor,
    )
    if (isReady && partitions.some(({ replicas }) => replicas.length < factor))
      byFactor.getOrInsert(factor, []).push(name)
  }
  const [first] = byFactor
  if (first === undefined) return null
  const [replicationFactor, topics] = first
  return placementIntent({ type: 'replication-factor', replicationFactor, topics: topics.slice(0, TOPICS_MAX) })
}
