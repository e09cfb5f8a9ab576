/** The runner's requests to the active controller. Each returns null on success, or the reason for the failure. */
import { nodeRequest } from '@kavka/controller'
import { ApiKey, ErrorCode, errorName, placementRequest } from '@kavka/protocol'
import type { DescribeQuorumResponse, NodeId, PlacementCommand } from '@kavka/protocol'
import type { PlacementDependencies } from './dependencies.ts'

const TIMEOUT_MS = 10_000
const NO_CONTROLLER = 'The active controller does not respond. Check the quorum with `kavka quorum describe`.'
const QUORUM = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }

interface Response {
  readonly errorCode?: number
  readonly errorMessage?: string | null
}

/** Also waits briefly for the change to reach this broker, so that the next step builds on it. */
export async function sendCommand(deps: PlacementDependencies, command: PlacementCommand): Promise<string | null> {
  const before = deps.image().placement
  const failure = failureOf(await call(deps, ApiKey.AlterPlacement, 0, placementRequest(command)))
  if (failure === null) await deps.imageChanges.until(() => deps.image().placement !== before, deps.scheduler, 1_000)
  return failure
}

/** Removes a node from the controller quorum, if it is a voter. A static quorum is converted first (KIP-853). */
export async function leaveQuorum(deps: PlacementDependencies, nodeId: number): Promise<string | null> {
  const failure = await removeVoter(deps, nodeId)
  if (failure !== null) return `Failed to remove node ${nodeId} from the controller quorum: ${failure}`
  // A registration that stays behind is harmless, so a failure here does not hold up the decommission.
  if (deps.image().controllers.has(nodeId as NodeId))
    await call(deps, ApiKey.UnregisterController, 0, { controllerId: nodeId })
  return null
}

async function removeVoter(deps: PlacementDependencies, voterId: number): Promise<string | null> {
  const described = await call<DescribeQuorumResponse>(deps, ApiKey.DescribeQuorum, 2, QUORUM)
  const quorum = described?.topics?.[0]?.partitions[0]
  if (quorum === undefined || quorum.errorCode !== ErrorCode.NONE) return NO_CONTROLLER
  const voterDirectoryId = quorum.currentVoters.find(({ replicaId }) => replicaId === voterId)?.replicaDirectoryId
  if (voterDirectoryId === undefined) return null
  if (!deps.image().features.has('kraft.version')) {
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: 1 }]
    const body = { timeoutMs: TIMEOUT_MS, featureUpdates, validateOnly: false }
    return (
      failureOf(await call(deps, ApiKey.UpdateFeatures, 2, body)) ?? 'the quorum is being converted to kraft.version=1.'
    )
  }
  return failureOf(await call(deps, ApiKey.RemoveRaftVoter, 0, { clusterId: null, voterId, voterDirectoryId }))
}

async function call<Body>(
  { controller, nodeId }: PlacementDependencies,
  apiKey: number,
  apiVersion: number,
  body: object,
): Promise<(Partial<Body> & Response) | null> {
  const reply = await controller.request(nodeRequest(nodeId, { apiKey, apiVersion, body }), TIMEOUT_MS)
  return reply.kind === 'answered' ? (reply.body as Partial<Body> & Response) : null
}

function failureOf(response: Response | null): string | null {
  if (response === null) return NO_CONTROLLER
  const { errorCode = ErrorCode.NONE, errorMessage } = response
  return errorCode === ErrorCode.NONE ? null : errorMessage || errorName(errorCode)
}
