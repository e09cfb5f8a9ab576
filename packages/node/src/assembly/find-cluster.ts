/** Asks the configured controllers for the cluster that they belong to, before the node opens or creates any data. */
import type { VoterDirectory } from '@kavka/controller'
import { exponentialBackoffMs, failure, sleep, success, UNKNOWN_CLUSTER_ID } from '@kavka/kernel'
import type { QuorumFile, Result } from '@kavka/kernel'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { takenIdAdvice } from '@kavka/transport'
import type { ControllerDescription, NodeAddress } from '@kavka/transport'
import type { TransportDependencies } from '../world/node-transport.ts'
import type { World } from '../world/world.ts'
import { holdsMetadata } from './metadata-directory.ts'
import type { NodeSettings } from './node-settings.ts'

const LOGGER_NAME = 'org.apache.kafka.raft.KafkaRaftClient'
const RETRY_MS_MIN = 10
const RETRY_MS_MAX = 250
/** Nodes that are started together find each other within this time. */
const FIRST_VOTER_WARN_AFTER_MS = 2_000
/**
 * A starting controller can fail a call although its port is open. After this many failures, the node goes on, and the
 * quorum reports the cause, such as a wrong certificate.
 */
const FAILURES_AT_OPEN_PORT_MAX = 10
const WARN_EVERY_MS = 10_000

interface FindClusterDependencies extends TransportDependencies, Pick<World, 'fs' | 'createTransport'> {
  readonly voters: VoterDirectory<NodeAddress>
  readonly stopRequested: Promise<void>
}

export interface FoundCluster {
  readonly clusterId: string
  /** True if the quorum exists with other voters than the configured or formatted ones. The node then joins it. */
  readonly overridesVoters: boolean
}

/**
 * Returns the node's cluster. If its ID is unknown, waits until a controller responds. A listed voter on an empty disk
 * waits for the first voter. Otherwise the controllers are asked once, because they may be starting too.
 */
export async function findCluster(
  settings: NodeSettings,
  file: QuorumFile | null,
  deps: FindClusterDependencies,
): Promise<Result<FoundCluster, string>> {
  const { layout, clusterId } = settings
  const asConfigured = success({ clusterId, overridesVoters: false })
  const isUnknown = clusterId === UNKNOWN_CLUSTER_ID
  const hasList = layout.voters.length > 0
  // A listed voter on an empty disk must not help to create a second cluster beside one that already exists.
  const isInDoubt = file === null && !(hasList && holdsMetadata(layout.metadataDirectory, deps.fs))
  if (isUnusedStandalone(settings, file, deps)) {
    const answers = (await describeAll(settings, null, deps)) ?? []
    const overridesVoters = answers.some((one) => one.clusterId === clusterId && (one.isDynamic || hasMetadata(one)))
    if (overridesVoters) warnOfStandalone(deps)
    return success({ clusterId, overridesVoters })
  }
  if (!isUnknown && !isInDoubt) return asConfigured
  const answers = await describeAll(settings, isInDoubt ? awaitedVoterOf(settings) : null, deps)
  if (answers === null) return failure('shutdown was requested during startup')
  if (!layout.isController && answers.some(({ nodeId }) => nodeId === settings.config.nodeId))
    return failure(takenIdAdvice(settings.config.nodeId))
  const exists = (one: ControllerDescription): boolean =>
    !hasList || one.isDynamic || (one.isOnlyVoter && layout.voters.length > 1) || omitsListedVoter(one, settings)
  const found = answers
    .filter(exists)
    .toSorted((a, b) => Number(b.clusterId === clusterId) - Number(a.clusterId === clusterId))[0]
  if (found === undefined) return isUnknown ? failure('shutdown was requested during startup') : asConfigured
  const isDerived = hasList && settings.config.kavkaClusterId === null
  if (isUnknown || isDerived || found.clusterId === clusterId)
    return success({ clusterId: found.clusterId, overridesVoters: hasList })
  return failure(
    `controller ${found.nodeId} belongs to cluster ${found.clusterId}, but this node belongs to cluster ${clusterId} (INCONSISTENT_CLUSTER_ID). ` +
      'Check kavka.cluster.id and log.dirs. A node joins a cluster only with empty data directories',
  )
}

function hasMetadata({ log }: ControllerDescription): boolean {
  return log?.hasMetadata === true
}

/** Whether the node was formatted with `--standalone` and has not created its log yet. */
function isUnusedStandalone(
  { layout }: NodeSettings,
  file: QuorumFile | null,
  { fs }: FindClusterDependencies,
): boolean {
  return (
    file?.kind === 'formatted' && file.initialControllers.length === 1 && !holdsMetadata(layout.metadataDirectory, fs)
  )
}

function warnOfStandalone({ loggers }: FindClusterDependencies): void {
  loggers
    .get(LOGGER_NAME)
    .warn(
      { event: 'quorum-membership' },
      'This node was formatted with --standalone, but the cluster already has a metadata log. The node joins that cluster as an observer',
    )
}

/** Whether this node lists itself as a voter of an existing static quorum that does not have it. */
function omitsListedVoter(description: ControllerDescription, { layout, config }: NodeSettings): boolean {
  const isSelf = ({ nodeId }: { readonly nodeId: number }): boolean => nodeId === config.nodeId
  const { controllers } = description
  return hasMetadata(description) && layout.voters.some(isSelf) && controllers.length > 0 && !controllers.some(isSelf)
}

/**
 * The voter with the lowest ID, if this node is another voter. When a single node is grown by editing the list, that
 * voter has the data, and the new nodes are a majority that would create an empty cluster without it.
 */
function awaitedVoterOf({ layout, config, explicit }: NodeSettings): NodeId | null {
  const ids = layout.voters.map(({ nodeId }) => nodeId)
  if (explicit.has('kavka.cluster.creation.enable') || !ids.includes(config.nodeId)) return null
  const first = Math.min(...ids)
  return first === config.nodeId ? null : brandedNodeId(first)
}

/** Repeats the calls until `awaited` runs or a controller has metadata. Returns null if the node is stopped first. */
async function describeAll(
  { config, clusterId }: NodeSettings,
  awaited: NodeId | null,
  deps: FindClusterDependencies,
): Promise<readonly ControllerDescription[] | null> {
  const { voters, scheduler, loggers } = deps
  const nodeId = brandedNodeId(config.nodeId)
  const others = voters.candidates.filter((address) => address !== voters.addresses.get(nodeId))
  if (others.length === 0 && clusterId !== UNKNOWN_CLUSTER_ID) return []
  const transport = deps.createTransport({ clusterId, nodeId, voters }, deps)
  // The voter lists of nodes within one process cannot be misconfigured.
  if (transport.isInProcess === true && voters.isStatic) return []
  const stopped = deps.stopRequested.then(() => null)
  const addresses = new Map(others.map((address) => [`${address.host}:${address.port}`, address]))
  let failuresAtOpenPort = 0
  const ask = async () => {
    const isOpen = awaited === null || (await transport.probe.probe(voters.addresses.get(awaited)!)) === 'answered'
    const results = await Promise.all(
      Array.from(addresses.values(), (address) => transport.describeController(address)),
    )
    failuresAtOpenPort = isOpen ? failuresAtOpenPort + 1 : 0
    const isAbsent = awaited !== null && failuresAtOpenPort < FAILURES_AT_OPEN_PORT_MAX
    return { isAbsent, results }
  }
  let warnAtMs = awaited === null ? 0 : scheduler.monotonicMs() + FIRST_VOTER_WARN_AFTER_MS
  try {
    for (let attempt = 0; ; attempt++) {
      const asked = await Promise.race([stopped, ask()])
      if (asked === null) return null
      const { isAbsent, results } = asked
      const found = results.flatMap((result) => (result.ok ? [result.value] : []))
      const isDone = isAbsent
        ? found.some((one) => hasMetadata(one) || one.nodeId === awaited)
        : found.length > 0 || clusterId !== UNKNOWN_CLUSTER_ID || results.length === 0
      if (isDone) return found
      if (scheduler.monotonicMs() >= warnAtMs) {
        warnAtMs = scheduler.monotonicMs() + WARN_EVERY_MS
        const reasons = [...addresses.keys()].flatMap((key, i) =>
          results[i]!.ok ? [] : `${key}: ${results[i]!.error}`,
        )
        loggers.get(LOGGER_NAME).warn({ event: 'quorum-waiting' }, waitingAdvice(awaited, reasons.join('; ')))
      }
      await sleep(scheduler, exponentialBackoffMs(attempt, RETRY_MS_MIN, RETRY_MS_MAX))
    }
  } finally {
    transport.close()
  }
}

function waitingAdvice(awaited: NodeId | null, reasons: string): string {
  if (awaited !== null) {
    return (
      `Waiting for controller ${awaited}, the first of controller.quorum.voters (${reasons}). This node has no metadata log, and controller ${awaited} may have one. ` +
      'Start it. To create a new cluster without it, set kavka.cluster.creation.enable=true on the other controllers'
    )
  }
  return (
    `Waiting for a controller of controller.quorum.bootstrap.servers (${reasons}). ` +
    'This node joins an existing cluster. To create a cluster, set controller.quorum.voters or run `kafka-storage format` with --standalone or --initial-controllers'
  )
}
