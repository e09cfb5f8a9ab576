/** The consequences of an operation that its moves do not show. */
import type { PlannedMove } from '@kavka/placement'
import { hostCount, isActive, minInsyncReplicas, modeOf, resourceKey } from '@kavka/controller'
import { isLogDirectoryIn, QUORUM_FILE } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import { ConfigResourceType, isInternalTopic } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { Goal } from './broker-roles.ts'
import type { PlanInput } from './operation-plan.ts'

const NAMES_MAX = 5

export function quorumProblems(goal: Goal, voters: readonly NodeId[]): string[] {
  if (goal.type !== 'decommission' || goal.keepsController || voters.some((id) => !goal.brokers.includes(id))) return []
  return ['No controller would remain in the quorum. Add one with `kavka quorum add`, or use --keep-controller.']
}

export function warningsOf(
  input: PlanInput,
  moves: readonly PlannedMove[],
  config: BrokerConfig,
  voters: readonly NodeId[],
): string[] {
  const { image, goal, roles } = input
  const left = [...image.brokers.keys()]
    .filter((id) => roles.get(id) === 'frozen' && (!isActive(image, id) || modeOf(image, id) === 'maintenance'))
    .map((id) => `Broker ${id} is ${isActive(image, id) ? 'in maintenance' : 'down'} and receives no replicas.`)
  if (goal.type === 'decommission')
    return [...left, ...decommissionWarnings(input, config, voters), ...trashWarnings(input)]
  if (goal.type === 'drain') return [...left, ...trashWarnings(input)]
  return goal.type === 'replication-factor' ? [...left, ...factorWarnings(input, moves, config)] : left
}

/** Names the metadata logs that are on the drained disk. `path` is null if the directories are already cordoned. */
export function metadataLogWarnings({ goal, survey }: PlanInput, path: string | null): string[] {
  return (goal.type === 'drain' ? goal.brokers : []).flatMap((id) => {
    const all = survey.get(id) ?? []
    const drained = all.filter((one) => (path === null ? one.isCordoned : isLogDirectoryIn(path, id, one.path)))
    if (drained.length === 0) return []
    const log = drained[0]!.metadataLog
    const isInside = drained.some((one) => `${log.path}/`.startsWith(`${one.path}/`))
    const onDevice = all.filter(({ device }) => device !== null && device === log.device)
    // A disk that keeps another log directory is not going to be removed.
    const isOnDisk = onDevice.some((one) => drained.includes(one)) && onDevice.every(({ isCordoned }) => isCordoned)
    if (!isInside && !isOnDisk) return []
    return [
      `The metadata log of broker ${id} stays on this disk, in ${log.path}, and the node does not start without it. ` +
        `Before you remove the disk, stop the node and move __cluster_metadata-0, and ${QUORUM_FILE} if it exists, to the new metadata.log.dir (by default the first entry of log.dirs).`,
    ]
  })
}

function trashWarnings({ image, goal }: PlanInput): string[] {
  const names = [...image.trash.values()]
    .filter(({ state, brokerIds }) => state !== 'purged' && brokerIds.some((id) => goal.brokers.includes(id)))
    .map(({ topic }) => topic.name)
  if (names.length === 0) return []
  return [`Deleted topics in the trash are not moved. Restore those that you may need first: ${listed(names)}.`]
}

function decommissionWarnings({ image, goal }: PlanInput, config: BrokerConfig, voters: readonly NodeId[]): string[] {
  const stays = (id: NodeId): boolean => !goal.brokers.includes(id)
  const [brokersLeft, votersLeft] = [[...image.brokers.keys()].filter(stays), voters.filter(stays)]
  const hosts = hostCount(image, brokersLeft)
  const factor = config.kavkaDefaultReplicationFactor ?? config.defaultReplicationFactor
  const changesQuorum = !goal.keepsController && votersLeft.length < voters.length && votersLeft.length > 0
  return [
    changesQuorum &&
      `The controller quorum shrinks to ${listed(votersLeft)}${votersLeft.length < 3 ? ', which cannot survive the loss of a controller' : ''}.`,
    changesQuorum &&
      !image.features.has('kraft.version') &&
      'The static controller quorum is converted to a dynamic one (kraft.version=1), which cannot be undone.',
    factor > hosts &&
      `New topics default to ${factor} replicas, but only ${hosts} ${hosts < brokersLeft.length ? 'host(s)' : 'broker(s)'} remain. Run \`kavka topic alter --all --replicas ${hosts}\`.`,
  ].filter((warning) => warning !== false)
}

function factorWarnings({ image, goal }: PlanInput, moves: readonly PlannedMove[], config: BrokerConfig): string[] {
  const factor = goal.replicationFactor
  const lowered = new Set(moves.filter(({ from, to }) => to.length < from.length).map(({ topic }) => topic))
  const hasOwnMinIsr = (topic: string): boolean =>
    image.configs.get(resourceKey(ConfigResourceType.TOPIC, topic))?.has('min.insync.replicas') === true
  const keepingMinIsr =
    goal.topics ?? [...image.topics.byName.keys()].filter((name) => hasOwnMinIsr(name) && !isInternalTopic(name))
  const minIsrOf = (topic: string): number => minInsyncReplicas(image, { config }, topic)
  const strict = keepingMinIsr.filter((topic) => factor > 1 && minIsrOf(topic) >= factor)
  const lax = keepingMinIsr.filter((topic) => factor > 2 && minIsrOf(topic) === 1)
  return [
    lowered.size > 0 && `Replicas of these topics are deleted: ${listed([...lowered])}.`,
    strict.length > 0 &&
      `min.insync.replicas is not below ${factor}, so writes with acks=all fail while a broker is down: ${listed(strict)}.`,
    lax.length > 0 &&
      `min.insync.replicas stays 1, so a write can be acknowledged with one replica; consider 2 for: ${listed(lax)}.`,
  ].filter((warning) => warning !== false)
}

function listed(names: readonly (string | number)[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return `${names.slice(0, NAMES_MAX).join(', ')}${more}`
}
