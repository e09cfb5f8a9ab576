/** Changes to placement operations and broker modes that move no replica by themselves. */
import { fencedBrokers } from '@kavka/client'
import { formatBytes } from '@kavka/kernel'
import type { PlacementStatusReport } from '@kavka/protocol'
import { placementStatus, sendPlacementCommand, setContinuousRebalancing } from '../../admin/placement-requests.ts'
import { counted, numbered } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect } from '../plan.ts'

export type PlacementControl =
  | { readonly kind: 'cancel' }
  | { readonly kind: 'throttle'; readonly throttleBytesPerSecond: number }
  | { readonly kind: 'continuous'; readonly isOn: boolean }
  | { readonly kind: 'recommission'; readonly brokers: readonly number[] }

export interface PlacementEvidence extends PlacementStatusReport {
  readonly registered: readonly number[]
}

export const placementControlChange: Change<
  PlacementControl,
  PlacementEvidence | null,
  PlacementControl,
  { readonly operationId: number | null }
> = {
  async read(client, _input, isShown) {
    if (!isShown) return null
    const [status, { brokers }, fenced] = await Promise.all([
      placementStatus(client),
      client.refresh([]),
      fencedBrokers(client),
    ])
    return { ...status, registered: [...brokers.map(({ nodeId }) => nodeId), ...fenced] }
  },

  plan(control, evidence) {
    const plan = { summary: summaryOf(control), targets: [], effects: [], unknown: [], refusals: [], steps: control }
    if (evidence === null) return plan
    if (control.kind === 'throttle' && evidence.operation?.state !== 'running')
      return { ...plan, refusals: [{ code: 'NO_REASSIGNMENT_IN_PROGRESS', text: 'No operation is running.' }] }
    const known = new Set([...evidence.registered, ...evidence.modes.map(({ broker }) => broker)])
    const unknown = control.kind === 'recommission' ? control.brokers.find((id) => !known.has(id)) : undefined
    if (unknown === undefined)
      return { ...plan, effects: Array.from(textsOf(control, evidence), (text): Effect => ({ kind: 'changes', text })) }
    const text = `Broker ${unknown} is neither registered nor decommissioned.`
    return { ...plan, refusals: [{ code: 'BROKER_ID_NOT_REGISTERED', text }] }
  },

  async apply(client, control) {
    if (control.kind !== 'continuous') return sendPlacementCommand(client, control)
    await setContinuousRebalancing(client, control.isOn)
    return { operationId: null }
  },
}

function summaryOf(control: PlacementControl): string {
  if (control.kind === 'recommission') return `Recommission ${numbered('broker', control.brokers)}`
  if (control.kind === 'continuous') return `Turn continuous rebalancing ${control.isOn ? 'on' : 'off'}`
  return `${control.kind === 'cancel' ? 'Cancel' : 'Throttle'} the running operation`
}

function* textsOf(control: PlacementControl, status: PlacementStatusReport): Iterable<string> {
  const { operation, progress, modes, isContinuous, throttleBytesPerSecond } = status
  if (control.kind === 'cancel' && operation?.state === 'running') {
    yield `Cancels the ${operation.type} operation and reverts ${counted(progress?.movesInFlight ?? 0, 'move')} in flight. It keeps ${counted(operation.movesDone, 'completed move')}.`
    if (isContinuous) yield 'Continuous rebalancing may start another operation.'
  } else if (control.kind === 'throttle' && control.throttleBytesPerSecond !== throttleBytesPerSecond) {
    yield `Changes the throttle from ${formatBytes(throttleBytesPerSecond)}/s to ${formatBytes(control.throttleBytesPerSecond)}/s per broker.`
  } else if (control.kind === 'continuous' && control.isOn !== isContinuous) {
    yield `The cluster ${control.isOn ? 'starts' : 'stops'} filling new brokers and rebuilding the replicas of lost ones by itself.`
  } else if (control.kind === 'recommission') {
    for (const { broker, mode } of modes)
      if (control.brokers.includes(broker) && mode !== 'maintenance')
        yield `Broker ${broker} is ${mode}, and will accept replicas again. Replicas that have left it do not return.`
  }
}
