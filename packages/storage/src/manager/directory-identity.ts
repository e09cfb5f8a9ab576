/** Reads or creates the `meta.properties` of a log directory. */
import { failure, replaceFileDurably, success } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Result } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { uuidText } from '../files/log-directory-names.ts'
import {
  backUpMetaProperties,
  compareWithBackup,
  formatMetaProperties,
  META_PROPERTIES_FILE,
  parseMetaProperties,
  restoreMetaProperties,
} from '../files/meta-properties.ts'
import type { LogManagerOptions } from './log-manager-options.ts'

/** Returns the directory ID, and writes one for a new directory. Rejects a directory of another cluster or node. */
export function identify(
  path: string,
  options: LogManagerOptions,
  { fs, random, logger }: { readonly fs: FileSystem; readonly random: Random; readonly logger: Logger },
): Result<Uuid, string> {
  const file = `${path}/${META_PROPERTIES_FILE}`
  const newId = uuidText(random.bytes(16))
  const { clusterId, nodeId } = options
  compareWithBackup(fs, path, options, logger)
  const parsed = fs.exists(file)
    ? parseMetaProperties(restoreMetaProperties(fs, path, logger))
    : success({ clusterId, nodeId, directoryId: null })
  if (!parsed.ok) return failure(`${file} cannot be used: ${parsed.error}`)
  const found = parsed.value
  if (found.clusterId !== clusterId) return failure(clusterIdMismatch(file, found.clusterId, clusterId))
  if (found.nodeId !== nodeId) return failure(`${file} belongs to node ${found.nodeId}, this node is ${nodeId}`)
  const owner = { clusterId, nodeId, directoryId: found.directoryId ?? newId }
  if (found.directoryId === null) replaceFileDurably(fs, file, formatMetaProperties(owner))
  backUpMetaProperties(fs, path, owner)
  return success(owner.directoryId)
}

/**
 * If the cluster ID is not configured, it is derived from the voter list. After a controller address changes, the
 * directory therefore appears to belong to another cluster. The same happens if a typo in the list is fixed after a
 * node's first start.
 */
function clusterIdMismatch(file: string, found: string, clusterId: string): string {
  return (
    `${file} belongs to cluster ${found}, but this node is in cluster ${clusterId}. Compare controller.quorum.voters and the ` +
    `cluster.id in meta.properties with those of a working node. If only addresses have changed, set kavka.cluster.id=${found} on every node. To add or remove ` +
    `controllers, use \`kavka quorum\` instead of editing the list. If, and only if, the other nodes run as cluster ${clusterId} and \`kavka topic list\` shows your topics there, this node was first started ` +
    'with different voters: move its directory away, keep it, and restart the node. Otherwise restore the former controller.quorum.voters'
  )
}
