/** A restored tier continues a manifest of the source cluster, and reads its objects there until they are copied. */
import { inheritsObjects, topicFromBackup } from '@kavka/controller'
import type { MetadataImage } from '@kavka/controller'
import type { Uuid } from '@kavka/protocol'
import { versionOfName } from './bucket/layout.ts'
import type { ObjectLocation } from './manifest/stored-partition.ts'
import type { TieringContext } from './tiering-context.ts'

export function isInheriting(image: MetadataImage, topicId: Uuid, partition: number): boolean {
  const topic = topicFromBackup(image, topicId)
  return topic !== null && inheritsObjects(image, topic, partition)
}

export function inheritedLocations(
  { image, bucketAt }: Pick<TieringContext, 'image' | 'bucketAt'>,
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  name: string,
): ObjectLocation[] {
  if (!isInheriting(image(), topicId, partition)) return []
  const { partitions, tierOrigins } = topicFromBackup(image(), topicId)!
  if ((versionOfName(name) ?? 0) > partitions[partition]!.tier!.manifestVersion) return []
  return tierOrigins.map(({ url, prefix }) => ({ bucket: bucketAt(url), key: `${prefix}${partition}/${name}` }))
}

/** The tier of a topic from a read-only restore is never changed. */
export function isRehearsed(image: MetadataImage, topicId: Uuid): boolean {
  const topic = topicFromBackup(image, topicId)
  return topic !== null && image.restores.byId.get(topic.restoreId)?.isReadOnly === true
}
