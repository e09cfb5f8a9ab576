/**
 * Decides AlterPlacement. The controller only stores the intent and applies steps. One broker, the runner, plans the
 * moves, because only brokers know the sizes of replicas.
 */
import { ErrorCode, placementCommandIn } from '@kavka/protocol'
import type {
  AlterPlacementRequest,
  AlterPlacementResponse,
  Encodable,
  NodeId,
  PlacementCommand,
} from '@kavka/protocol'
import { onCluster } from '../access/api-access.ts'
import type { ApiAccess } from '../access/api-access.ts'
import { decided } from '../decision.ts'
import type { Decision } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { isActive } from '../partitions/partition-changes.ts'
import { modeOf, operationRecord, runningOperation } from '../placement-part.ts'
import { recommission, setMaintenance } from './broker-modes.ts'
import { completeOperation } from './complete-operation.ts'
import { abandonPartitions } from './lost-replicas.ts'
import { cancellationRecords, stepRecords } from './moves.ts'
import { accepted, rejected } from './outcome.ts'
import type { Outcome, PlacementContext } from './outcome.ts'
import { startOperation } from './start-operation.ts'
import { isDemoted } from '../degradation-part.ts'

/** The active broker with the lowest ID. Brokers that are leaving, demoted or in maintenance come last. */
export function placementRunnerOf(image: MetadataImage): NodeId | null {
  const active = [...image.brokers.keys()].filter((id) => isActive(image, id)).toSorted((a, b) => a - b)
  return active.find((id) => modeOf(image, id) === null && !isDemoted(image, id)) ?? active[0] ?? null
}

/** A change of the replication factor of all topics ends by changing cluster-wide settings. */
export const placementAccess: ApiAccess<AlterPlacementRequest, unknown> = (request, permissions) => {
  const admission = onCluster('Alter')(request, permissions)
  const intent = request.start?.intent
  const changesSettings = intent?.type === 'replication-factor' && intent.topics === null
  return admission.kind === 'admitted' && changesSettings ? onCluster('AlterConfigs')(request, permissions) : admission
}

/** `node` is the requesting node, or null for a client. */
export function decideAlterPlacement(
  context: PlacementContext,
  request: AlterPlacementRequest,
  node: NodeId | null,
): Decision<Encodable<AlterPlacementResponse>> {
  const command = placementCommandIn(request)
  const outcome =
    command === null ? rejected('The placement command is malformed or unknown.') : decide(context, command, node)
  if (!outcome.ok) return decided([], outcome.error)
  const { records, operationId } = outcome.value
  return {
    records,
    // The elections may be too many for one entry. The mode of a maintenance comes first.
    atomicity: command?.kind === 'maintenance' || command?.kind === 'abandon' ? 'any-prefix' : 'whole',
    respond: () => ({ errorCode: ErrorCode.NONE, errorMessage: null, operationId: operationId ?? -1 }),
  }
}

function decide(context: PlacementContext, command: PlacementCommand, node: NodeId | null): Outcome {
  const { image, nowMs } = context
  if (node !== null && node !== placementRunnerOf(image)) return rejected(`Broker ${node} does not run operations.`)
  const running = runningOperation(image)
  switch (command.kind) {
    case 'start':
      return startOperation(context, command.intent, { ...command, isAutomatic: node !== null })
    case 'cancel':
      if (running === null || ![-1, running.id].includes(command.operationId ?? -1)) return accepted([])
      if (running.type === 'decommission') return recommission(context, running.brokers)
      return accepted(cancellationRecords(context, running, nowMs), running.id)
    case 'throttle':
      if (running === null) return rejected('No operation is running.', ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
      return accepted(
        [operationRecord({ ...running, throttleBytesPerSecond: command.throttleBytesPerSecond })],
        running.id,
      )
    case 'recommission':
      return recommission(context, command.brokers)
    case 'maintenance':
      return setMaintenance(context, command)
    case 'abandon':
      return abandonPartitions(context, command)
    case 'step':
    case 'complete':
    case 'forget':
      return node === null ? rejected('Only a broker may send this command.') : decideForRunner(context, command)
  }
}

function decideForRunner(
  context: PlacementContext,
  command: Extract<PlacementCommand, { readonly operationId: number }>,
): Outcome {
  const { operation } = context.image.placement
  if (operation?.id !== command.operationId || (operation.state === 'running') === (command.kind === 'forget'))
    return rejected('The operation has changed.')
  if (command.kind === 'step') return accepted(stepRecords(context, operation, command), operation.id)
  if (command.kind === 'forget') return accepted([operationRecord(operation, true)])
  const isSame = command.brokers.join() === operation.brokers.join()
  return isSame ? completeOperation(context, operation) : rejected('The operation has changed.')
}
