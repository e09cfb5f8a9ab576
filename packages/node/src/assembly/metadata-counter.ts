import { hostedShareOf, imageBytes } from '@kavka/controller'
import type { MetadataImage, MetadataLoader } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'

/** Returns a function that estimates the heap usage of the node's metadata. It scans each image at most once. */
export function metadataCounter(loader: Pick<MetadataLoader, 'image'>, nodeId: NodeId): () => number {
  const counts = new WeakMap<MetadataImage, number>()
  return () => counts.getOrInsertComputed(loader.image, (image) => imageBytes(image, hostedShareOf(image, nodeId)))
}
