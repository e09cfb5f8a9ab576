/**
 * Checks the location of the metadata log at startup. A node that looked in the wrong directory would start a new,
 * empty cluster and treat all its partitions as stray partitions.
 */
import type { VoterDirectory } from '@kavka/controller'
import { QUORUM_FILE, replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, NodeLayout } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { NodeSettings } from './node-settings.ts'

/** A subdirectory of the metadata directory, with the same name as in Kafka. */
export const METADATA_FOLDER = '__cluster_metadata-0'

/** Whether the directory contains a Kavka metadata log. */
export function holdsMetadata(directory: string, fs: FileSystem): boolean {
  return fs.exists(`${directory}/${METADATA_FOLDER}/CURRENT`)
}

/** It is inside the log's directory, so that it is moved away together with the log. */
export const SECOND_LOG_FILE = `${METADATA_FOLDER}/second-log.txt`

/** Records why the node stopped. Otherwise each restart would serve the empty cluster until the next contact. */
export function noteSecondLog({ metadataDirectory }: NodeLayout, reason: string, fs: FileSystem): void {
  try {
    replaceFileDurably(fs, `${metadataDirectory}/${SECOND_LOG_FILE}`, `${reason}\n`)
  } catch {
    // The node is already stopping with this reason, and it stops again after a restart.
  }
}

/** Returns a startup error if the node has stopped before because its log was created by mistake. */
export function secondLogError({ metadataDirectory }: NodeLayout, fs: FileSystem): string | null {
  const path = `${metadataDirectory}/${SECOND_LOG_FILE}`
  if (!fs.exists(path)) return null
  return `${fs.readFile(path).toString('utf8').trim()}. To keep this log instead, stop the nodes of the other log and delete ${path}`
}

/** Returns a startup error if another data directory contains a metadata log, and null otherwise. */
export function misplacedMetadataError(
  { dataDirectories, metadataDirectory }: NodeLayout,
  fs: FileSystem,
): string | null {
  const place = fs.exists(metadataDirectory) ? fs.realPath(metadataDirectory) : null
  const other = dataDirectories.find((directory) => holdsMetadata(directory, fs) && fs.realPath(directory) !== place)
  if (other === undefined) return null
  return (
    `${other} holds a metadata log of this node, but metadata.log.dir (without it the first of log.dirs) names ${metadataDirectory}. ` +
    `Nothing was changed. Set metadata.log.dir=${other} if that is the log used last. Only if it is obsolete, move ${other}/${METADATA_FOLDER} away, and keep it until you have seen your topics`
  )
}

/**
 * Returns a startup error if the only controller has no metadata log and must not create a new cluster. If there are
 * several controllers, a controller without a log may start. It then replicates the log from the other controllers.
 */
export function missingMetadataError(
  { layout, config, past }: Pick<NodeSettings, 'layout' | 'config'> & { readonly past: 'new' | 'member' },
  { fs, voters }: { readonly fs: FileSystem; readonly voters: VoterDirectory<unknown> },
): string | null {
  const { metadataDirectory, isController } = layout
  if (!isController || !voters.isAlone(config.nodeId as NodeId) || holdsMetadata(metadataDirectory, fs)) return null
  if (past === 'member') {
    return (
      `this node keeps partitions, but there is no metadata log in ${metadataDirectory} (${METADATA_FOLDER}/CURRENT is missing), and no other controller that has it. ` +
      `Set metadata.log.dir to the directory that contains ${METADATA_FOLDER}, or restore it from a backup. If it is lost, the records can ` +
      'still be recovered: keep the partition directories and follow docs/diagnose/recovery.md'
    )
  }
  if (voters.set.ids.length === 0) {
    return (
      `there is no metadata log in ${metadataDirectory}, and this node knows no other controller of its dynamic quorum. ` +
      `Restore ${METADATA_FOLDER} from a backup, or name the other controllers in controller.quorum.bootstrap.servers`
    )
  }
  if (config.kavkaClusterCreationEnable) return null
  return (
    `there is no metadata log in ${metadataDirectory}, and kavka.cluster.creation.enable=false forbids creating a new cluster. ` +
    'Check that log.dirs is right and its volume is mounted'
  )
}

/**
 * Returns the warning for a controller that starts without a metadata log. Returns null if the settings explicitly
 * allow or forbid such a start.
 */
export function newClusterWarning({ layout, explicit, config }: NodeSettings, fs: FileSystem): string | null {
  const { metadataDirectory, isController, voters } = layout
  if (!isController || explicit.has('kavka.cluster.creation.enable') || holdsMetadata(metadataDirectory, fs))
    return null
  if (!voters.some(({ nodeId }) => nodeId === config.nodeId) || fs.exists(`${metadataDirectory}/${QUORUM_FILE}`))
    return null
  const outcome =
    voters.length > 1
      ? 'unless another controller has one, the controllers create a new cluster'
      : 'creating a new cluster'
  return (
    `No metadata log in ${metadataDirectory}: ${outcome} without topics. If you expected data, stop the node and check log.dirs. ` +
    'After the first start, set kavka.cluster.creation.enable=false to prevent this'
  )
}
