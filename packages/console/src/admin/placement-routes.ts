/** Rebalances, decommissions and maintenance. The planner and the controller check the caller's ACLs. */
import type { KafkaClient } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { Route } from '@kavka/http'
import { withoutTrailingSlash } from '@kavka/kernel'
import {
  brokersOnDisk,
  cordonLogDir,
  maintenanceChange,
  placementControlChange,
  placementPlan,
  placementStatus,
  sendPlacementCommand,
  withAllProcesses,
} from '@kavka/operations'
import { placementIntent } from '@kavka/protocol'
import type { QueryOf } from '@kavka/protocol'
import * as contract from '../contracts/placement.ts'
import { changeRoutes } from './change-routes.ts'

const DONE = { ok: true } as const

async function planQueryOf(kafka: KafkaClient, wanted: contract.OperationIntent): Promise<QueryOf<'placement-plan'>> {
  if (wanted.type === 'drain') {
    const cordon = withoutTrailingSlash(wanted.logDir)
    const brokers = await brokersOnDisk(kafka, wanted.broker, cordon)
    return { intent: placementIntent({ type: 'drain', brokers }), cordon }
  }
  if (wanted.type !== 'decommission') return { intent: placementIntent(wanted), cordon: null }
  const { type, force: mayLoseRacks = false, keepController: keepsController = false } = wanted
  const brokers = wanted.allProcesses ? await withAllProcesses(kafka, wanted.brokers) : [...new Set(wanted.brokers)]
  return { intent: placementIntent({ type, brokers, mayLoseRacks, keepsController }), cordon: null }
}

async function start(kafka: KafkaClient, { intent: wanted, throttleBytesPerSecond = 0 }: contract.NewOperation) {
  const { intent, cordon } = await planQueryOf(kafka, wanted)
  // The cluster may have changed since the caller saw a plan.
  const { problems } = await placementPlan(kafka, { intent, cordon })
  if (problems.length > 0) throw new HttpError(409, 'INVALID_REPLICA_ASSIGNMENT', problems.join(' '))
  if (cordon !== null) for (const broker of intent.brokers) await cordonLogDir(kafka, broker, cordon)
  const { operationId } = await sendPlacementCommand(kafka, { kind: 'start', intent, throttleBytesPerSecond })
  return { operationId }
}

export const placementRoutes: readonly Route[] = [
  route({
    ...contract.getPlacement,
    handle: async ({ kafka }) => {
      const { operation, ...status } = await placementStatus(kafka)
      const endedAtMs = operation?.state === 'running' ? null : (operation?.endedAtMs ?? null)
      return contract.getPlacement.response.parse({ ...status, operation: operation && { ...operation, endedAtMs } })
    },
  }),
  route({
    ...contract.planOperation,
    handle: async ({ kafka, body }) => {
      const plan = await placementPlan(kafka, await planQueryOf(kafka, body.intent))
      return { ...plan, throttleBytesPerSecond: body.throttleBytesPerSecond ?? plan.throttleBytesPerSecond }
    },
  }),
  route({ ...contract.startOperation, handle: ({ kafka, body }) => start(kafka, body) }),
  ...changeRoutes({
    ...contract.cancelOperation,
    change: placementControlChange,
    inputOf: () => ({ kind: 'cancel' }) as const,
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.setThrottle,
    change: placementControlChange,
    inputOf: ({ body }) => ({ kind: 'throttle', ...body }) as const,
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.setContinuous,
    change: placementControlChange,
    inputOf: ({ body }) => ({ kind: 'continuous', isOn: body.enabled }) as const,
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.setMaintenance,
    change: maintenanceChange,
    inputOf: ({ params, body: { enabled, ...body } }) => ({ broker: params.id, isOn: enabled, ...body }),
    responseOf: () => DONE,
  }),
  ...changeRoutes({
    ...contract.recommissionBroker,
    change: placementControlChange,
    inputOf: ({ params }) => ({ kind: 'recommission', brokers: [params.id] }) as const,
    responseOf: () => DONE,
  }),
]
