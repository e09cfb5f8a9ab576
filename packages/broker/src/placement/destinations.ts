/** Directs each new replica to its disk just before its move starts. The plan may be hours old by then. */
import { DiskRooms } from '@kavka/placement'
import type { IndexedImage } from '@kavka/controller'
import type { BrokerChannel } from '@kavka/coordinator'
import type { NodeId, PlacementStall, PlacementStep } from '@kavka/protocol'
import { diskUsage } from './disk-usage.ts'
import type { UsedDirectory } from './disk-usage.ts'
import { copyingIn, receiversOf } from './next-moves.ts'
import type { QueuedMove } from './operation-plan.ts'
import { nameOf, sizesIn, takeSurvey } from './survey.ts'

export interface PreparedMoves {
  readonly start: PlacementStep['start']
  /** A destination no longer has the space that the plan counted on. */
  readonly isPlanOutdated: boolean
  readonly stall: PlacementStall | null
}

export async function prepareMoves(
  channel: BrokerChannel,
  image: IndexedImage,
  moves: readonly QueuedMove[],
): Promise<PreparedMoves> {
  const copies = moves.filter((move) => receiversOf(move).length > 0)
  const copying = copies.length === 0 ? [] : copyingIn(image)
  const leaderOf = ({ topicId, partition }: QueuedMove): NodeId =>
    image.topics.byId.get(topicId)!.partitions[partition]!.leader!
  const involved = [
    ...copies.flatMap((move) => [leaderOf(move), ...receiversOf(move)]),
    ...copying.flatMap(({ registration: { leader }, receivers }) => (leader === null ? [] : [leader, ...receivers])),
  ]
  const survey = await takeSurvey(channel, involved, [...copies, ...copying])
  const [usage, sizes, rooms] = [diskUsage(image, survey), sizesIn(survey), new DiskRooms()]
  const prepared = { isPlanOutdated: false, stall: null as PlacementStall | null }
  const start: PlacementStep['start'][number][] = []
  const requests: { readonly broker: NodeId; readonly path: string; readonly move: QueuedMove }[] = []
  for (const move of moves) {
    const receivers = receiversOf(move)
    const silent = receivers.length === 0 ? undefined : [leaderOf(move), ...receivers].find((id) => !survey.has(id))
    if (silent !== undefined) {
      const message = `Broker ${silent} does not respond, so ${nameOf(move)} cannot be copied. Check its log and its network.`
      prepared.stall = { reason: 'broker-down', message }
      continue
    }
    const bytes = sizes.get(nameOf(move)) ?? 0
    const chosen = receivers.map((broker) => directoryFor(move, broker, usage.get(broker)!, rooms, bytes))
    if (!chosen.every((directory) => directory !== null)) {
      prepared.isPlanOutdated = true
      continue
    }
    const { topicId, partition, from, to, rebuiltOn } = move
    const rebuild = rebuiltOn === undefined ? {} : { rebuild: { broker: rebuiltOn, directory: chosen[0]!.id } }
    start.push({ topicId, partition, from, to, bytes: move.bytes, ...rebuild })
    for (const [at, broker] of rebuiltOn === undefined ? receivers.entries() : [])
      if (usage.get(broker)!.length > 1) requests.push({ broker, path: chosen[at]!.path, move })
  }
  // A broker remembers the directory of a replica that does not exist yet. If it restarts first, it chooses one itself.
  await Promise.all(
    [...new Set(requests.map(({ broker }) => broker))].map((broker) => {
      const dirs = requests
        .filter((one) => one.broker === broker)
        .map(({ path, move }) => ({ path, topics: [{ name: move.topic, partitions: [move.partition] }] }))
      return channel.request(broker, 'AlterReplicaLogDirs', { dirs })
    }),
  )
  return { start, ...prepared }
}

/** Takes the planned directory if the replica still fits there. Returns null if it fits nowhere on the broker. */
function directoryFor(
  move: QueuedMove,
  broker: NodeId,
  directories: readonly UsedDirectory[],
  rooms: DiskRooms,
  bytes: number,
): UsedDirectory | null {
  const planned = move.directories?.find((one) => one.broker === broker)?.path
  const fitting = directories.filter((directory) => !directory.isCordoned && rooms.fits(directory, bytes))
  const chosen = fitting.find(({ path }) => path === planned) ?? rooms.best(fitting, bytes)
  if (chosen !== null) rooms.add(chosen, bytes)
  return chosen
}
