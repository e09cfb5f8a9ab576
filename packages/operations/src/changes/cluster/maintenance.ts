/** Moves brokers into and out of maintenance. */
import { activeController, describeTopicSetting, fencedBrokers, nullIfFailed } from '@kavka/client'
import type { ActiveController } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { PlacementStatusReport } from '@kavka/protocol'
import { withAllProcesses } from '../../admin/host-brokers.ts'
import { placementStatus, sendPlacementCommand } from '../../admin/placement-requests.ts'
import { counted, enumerated, numbered } from '../../diagnosis/wording.ts'
import type { Change } from '../change.ts'
import type { Effect, Refusal } from '../plan.ts'
import { visiblePartitions } from './optional-evidence.ts'
import type { NamedPartition } from './optional-evidence.ts'

export interface Maintenance {
  readonly broker: number
  readonly isOn: boolean
  readonly force?: boolean | undefined
  readonly allProcesses?: boolean | undefined
}

export interface MaintenanceEvidence {
  readonly brokers: readonly number[]
  readonly isShown: boolean
  readonly unregistered: readonly number[]
  /** Null if it could not be read. */
  readonly modes: PlacementStatusReport['modes'] | null
  /** Null unless the brokers enter maintenance. */
  readonly controller: ActiveController | null
  readonly partitions: readonly NamedPartition[]
  readonly minIsrs: ReadonlyMap<string, string | null>
}

interface Steps {
  readonly brokers: readonly number[]
  /** The brokers that return to service if a later one is rejected. */
  readonly entering: readonly number[]
  readonly isOn: boolean
  readonly isForced: boolean
}

export const maintenanceChange: Change<Maintenance, MaintenanceEvidence, Steps, readonly number[]> = {
  async read(client, { broker, isOn, force = false, allProcesses = false }, isShown) {
    const brokers = allProcesses ? await withAllProcesses(client, [broker]) : [broker]
    const [status, controller, all, fenced] = await Promise.all([
      // The controller does not check the quorum, so that check must not be skipped for lack of evidence.
      isOn && !force ? placementStatus(client) : isOn || isShown ? placementStatus(client).catch(nullIfFailed) : null,
      isOn && (isShown || !force) ? activeController(client) : null,
      isShown ? visiblePartitions(client) : [],
      isShown ? fencedBrokers(client) : [],
    ])
    const partitions = all.filter(({ replicas }) => replicas.some((id) => brokers.includes(id)))
    const topics = isOn ? [...new Set(partitions.map(({ topic }) => topic))] : []
    const minIsrs =
      topics.length === 0 ? null : await describeTopicSetting(client, topics, 'min.insync.replicas').catch(nullIfFailed)
    const known = new Set([...fenced, ...client.cluster.brokers.map(({ nodeId }) => nodeId)])
    return {
      brokers,
      isShown,
      unregistered: brokers.filter((id) => !known.has(id)),
      modes: status?.modes ?? null,
      controller,
      partitions,
      minIsrs: minIsrs ?? new Map(),
    }
  },

  plan({ isOn, force = false }, evidence) {
    const { brokers, modes, partitions, minIsrs } = evidence
    const inMaintenance = (modes ?? []).filter(({ mode }) => mode === 'maintenance').map(({ broker }) => broker)
    const changing = brokers.filter((id) => modes === null || inMaintenance.includes(id) !== isOn)
    const stopped = new Set([...inMaintenance, ...brokers])
    const risks = isOn ? [...risksOf(changing, stopped, evidence)] : []
    const effects = changing.flatMap((id) => (isOn ? entryOf(id, stopped, partitions) : returnOf(id, partitions)))
    return {
      summary: `${isOn ? 'Start' : 'End'} maintenance of ${numbered('broker', brokers)}`,
      targets: brokers.map((id) => ({ type: 'broker', name: String(id), id: String(id) })),
      effects: [...effects, ...(force ? risks.map(({ text }): Effect => ({ kind: 'revokes', text })) : [])],
      unknown: [
        ...(modes === null ? ['The brokers that are in maintenance could not be read.'] : []),
        ...(isOn && partitions.some(({ topic }) => !minIsrs.has(topic))
          ? ['The min.insync.replicas of some topics could not be read.']
          : []),
      ],
      refusals: [...obstaclesOf(evidence), ...(force ? [] : risks)],
      steps: { brokers, entering: isOn ? changing : [], isOn, isForced: force },
    }
  },

  async apply(client, { brokers, entering, isOn, isForced }) {
    const entered: number[] = []
    try {
      for (const broker of brokers) {
        await sendPlacementCommand(client, { kind: 'maintenance', broker, isOn, isForced })
        if (entering.includes(broker)) entered.push(broker)
      }
    } catch (error) {
      for (const broker of entered)
        await sendPlacementCommand(client, { kind: 'maintenance', broker, isOn: false, isForced })
      throw error
    }
    return brokers
  },
}

/** A broker's metadata can lag, so only a preview predicts these errors of the controller. */
function* obstaclesOf({ brokers, unregistered, modes, isShown }: MaintenanceEvidence): Iterable<Refusal> {
  if (!isShown) return
  for (const { broker, mode } of modes ?? []) {
    const text = `Broker ${broker} is ${mode}. Run \`kavka broker recommission ${broker}\` first.`
    if (brokers.includes(broker) && mode !== 'maintenance') yield { code: 'INVALID_REQUEST', text }
  }
  for (const id of unregistered) yield { code: 'BROKER_ID_NOT_REGISTERED', text: `Broker ${id} is not registered.` }
}

/** Other brokers in maintenance count as stopped. */
function* risksOf(
  entering: readonly number[],
  stopped: ReadonlySet<number>,
  { controller, partitions, minIsrs }: MaintenanceEvidence,
): Iterable<Refusal> {
  if (controller?.kind === 'active' && entering.some((id) => controller.voters.includes(id))) {
    const { voters, votersDown } = controller
    const running = voters.filter((id) => !stopped.has(id) && !votersDown.includes(id)).length
    const text = `Without ${numbered('node', entering)}, only ${running} of ${voters.length} controllers would be in service, which is no majority.`
    if (running * 2 <= voters.length) yield { code: 'INVALID_REQUEST', text, allowedBy: 'force' }
  }
  const atRisk = partitions.filter(
    ({ topic, isr, replicas }) =>
      isr.some((id) => entering.includes(id)) &&
      isr.filter((id) => !stopped.has(id)).length < Math.min(Number(minIsrs.get(topic) ?? 1), replicas.length),
  )
  if (atRisk.length === 0) return
  const text = `Stopping ${numbered('broker', entering)} would leave ${counted(atRisk.length, 'partition')} offline or under min ISR: ${enumerated(atRisk.map(topicPartitionName))}.`
  yield { code: 'POLICY_VIOLATION', text, allowedBy: 'force' }
}

function entryOf(id: number, stopped: ReadonlySet<number>, partitions: readonly NamedPartition[]): Effect[] {
  const led = partitions.filter(({ leaderId }) => leaderId === id)
  const count = led.filter(({ isr }) => isr.some((other) => !stopped.has(other))).length
  const kept = count < led.length ? ` It keeps leading ${led.length - count} without another in-sync replica.` : ''
  const text = `Broker ${id} enters maintenance, and the leadership of ${counted(count, 'partition')} moves to other brokers.${kept}`
  return [{ kind: 'changes', text, count }]
}

function returnOf(id: number, partitions: readonly NamedPartition[]): Effect[] {
  const count = partitions.filter((one) => one.replicas[0] === id && one.leaderId !== id && one.isr.includes(id)).length
  const text = `Broker ${id} returns to service, and becomes the leader of ${counted(count, 'partition')} again.`
  return [{ kind: 'changes', text, count }]
}
