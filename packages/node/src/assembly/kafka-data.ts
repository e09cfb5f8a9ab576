import type { FileSystem } from '@kavka/kernel'
import { holdsMetadata, METADATA_FOLDER } from './metadata-directory.ts'

/**
 * Returns a startup error if a directory contains Apache Kafka data, and null otherwise. Kafka's metadata log has the
 * same name as Kavka's but a different format. Kavka would not know the topics in that log and would treat their
 * partitions as stray partitions.
 */
export function kafkaDataError(directories: Iterable<string>, fs: FileSystem): string | null {
  for (const directory of directories) {
    if (!fs.exists(`${directory}/${METADATA_FOLDER}/quorum-state`) || holdsMetadata(directory, fs)) continue
    return (
      `${directory} holds the data of an Apache Kafka node, whose metadata Kavka cannot read. Nothing was changed there. ` +
      'Give this node an empty log.dirs, and copy the records with `kavka link create` while Kafka still runs'
    )
  }
  return null
}
