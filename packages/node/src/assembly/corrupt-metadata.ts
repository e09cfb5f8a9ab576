/**
 * Replaces a corrupt metadata log with an empty one, which the node then replicates. A voter thereby forgets its votes
 * and acknowledgments. This is safe only if a majority of the voters without this node has the whole log.
 */
import type { VoterDirectory } from '@kavka/controller'
import { isDiskError, replaceFileDurably, sleep } from '@kavka/kernel'
import type { FileSystem, Logger, QuorumFile, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { ControllerDescription, NodeAddress } from '@kavka/transport'
import type { NodeTransport } from '../world/node-transport.ts'
import { METADATA_FOLDER } from './metadata-directory.ts'
import type { NodeSettings } from './node-settings.ts'

/** A corrupt store cannot name its log. The file is inside the log's directory, so that both are moved together. */
const LOG_ID_FILE = `${METADATA_FOLDER}/log-id`
/** Covers an election, which follows if this node was the active controller. */
const QUORUM_WAIT_MS = 10_000
const RETRY_MS = 250

type Settings = NodeSettings & { readonly quorumFile: QuorumFile | null }

interface Dependencies {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly voters: VoterDirectory<NodeAddress>
  readonly transport: Pick<NodeTransport, 'describeController'>
}

/** Returns a function that stores the ID of the metadata log, once the log has one. */
export function logIdNoter({ layout }: NodeSettings, { fs, voters }: Dependencies): () => void {
  let noted: string | null = null
  return () => {
    const id = voters.log?.id ?? null
    if (id === null || id === noted) return
    noted = id
    try {
      if (readLogId(layout.metadataDirectory, fs) !== id)
        replaceFileDurably(fs, `${layout.metadataDirectory}/${LOG_ID_FILE}`, `${id}\n`)
    } catch (error) {
      // Without the file, the operator replaces a corrupt log. The next start tries again.
      if (!isDiskError(error)) throw error
    }
  }
}

function readLogId(metadataDirectory: string, fs: FileSystem): string | null {
  const path = `${metadataDirectory}/${LOG_ID_FILE}`
  try {
    return fs.exists(path) ? fs.readFile(path).toString('utf8').trim() : null
  } catch (error) {
    if (!isDiskError(error)) throw error
    return null
  }
}

/** Renames the log's directory. Returns false, and changes nothing, unless the other voters have the whole log. */
export async function setAsideCorruptLog(settings: Settings, problem: string, deps: Dependencies): Promise<boolean> {
  const { fs, scheduler, logger, voters } = deps
  const { metadataDirectory } = settings.layout
  const logId = readLogId(metadataDirectory, fs)
  if (logId === null || voters.isAlone(settings.config.nodeId as NodeId)) return false
  const deadlineMs = scheduler.monotonicMs() + QUORUM_WAIT_MS
  while (!isReplicatedElsewhere(settings, voters.set.ids, await describeReplicas(settings, logId, deps))) {
    if (scheduler.monotonicMs() >= deadlineMs) return false
    await sleep(scheduler, RETRY_MS)
  }
  const path = `${metadataDirectory}/${METADATA_FOLDER}.${Math.floor(scheduler.wallMs())}.corrupt`
  fs.rename(`${metadataDirectory}/${METADATA_FOLDER}`, path)
  fs.syncDirectory(metadataDirectory)
  const isDynamicController = settings.layout.isController && settings.quorumFile?.kind === 'joined'
  logger.error(
    { event: 'metadata-log-replaced', path },
    `${problem}. Replicating the metadata log from the active controller. The corrupt log is kept in ${path}. Check the disk` +
      (isDynamicController ? `. If this node was a voter, run \`kavka quorum add ${settings.config.nodeId}\`` : ''),
  )
  return true
}

/** Returns the responses of the controllers that have the log with this ID. */
async function describeReplicas(
  { clusterId }: Settings,
  logId: string,
  { voters, transport }: Dependencies,
): Promise<ControllerDescription[]> {
  const addresses = new Map(voters.candidates.map((address) => [`${address.host}:${address.port}`, address]))
  const results = await Promise.all(Array.from(addresses.values(), (address) => transport.describeController(address)))
  return results.flatMap((one) =>
    one.ok && one.value.clusterId === clusterId && one.value.log?.id === logId ? [one.value] : [],
  )
}

/**
 * Whether a majority of the voters is in the leader's epoch and has committed the leader's whole log. The leader's word
 * is not enough: it may have been deposed, or it may share its latest entries only with this node.
 */
export function isReplicatedElsewhere(
  { config, quorumFile }: { readonly config: { readonly nodeId: number }; readonly quorumFile: QuorumFile | null },
  configuredIds: readonly number[],
  replicas: readonly Pick<ControllerDescription, 'nodeId' | 'isDynamic' | 'progress'>[],
): boolean {
  // Another process runs as this node, and it may be writing to the files.
  if (replicas.some(({ nodeId }) => nodeId === config.nodeId)) return false
  const leader = replicas.find(({ progress }) => progress?.isLeader === true)
  if (!leader?.progress) return false
  const { epoch, logEndOffset, voterIds } = leader.progress
  // An empty log starts with the configured voters, unless the node is known to belong to a dynamic quorum.
  const hasSameVoters = configuredIds.length === voterIds.length && configuredIds.every((id) => voterIds.includes(id))
  if (quorumFile?.kind !== 'joined' && configuredIds.length > 0 && (leader.isDynamic || !hasSameVoters)) return false
  const isComplete = (id: number): boolean =>
    replicas.some(
      ({ nodeId, progress }) => nodeId === id && progress?.epoch === epoch && progress.highWatermark >= logEndOffset,
    )
  return voterIds.filter(isComplete).length > voterIds.length / 2
}
