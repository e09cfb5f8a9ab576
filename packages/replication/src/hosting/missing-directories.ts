import { directoryOf, hasOnlineDirectory, LOST_DIRECTORY } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'

/**
 * Returns the missing log directories. A directory is missing if the metadata assigns replicas of this broker to it,
 * but the broker has not registered it.
 */
export function missingDirectories(
  image: MetadataImage,
  localId: NodeId,
): ReadonlyMap<Uuid, { readonly replicas: number }> {
  const own = image.brokers.get(localId)
  const missing = new Map<Uuid, { replicas: number }>()
  if (own === undefined) return missing
  for (const { partitions } of image.topics.byId.values()) {
    for (const registration of partitions) {
      if (!registration.replicas.includes(localId)) continue
      const directory = directoryOf(registration, localId)
      if (directory === LOST_DIRECTORY || hasOnlineDirectory(own, directory)) continue
      missing.getOrInsert(directory, { replicas: 0 }).replicas++
    }
  }
  return missing
}
