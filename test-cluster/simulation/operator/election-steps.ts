/** The operator elects replicas that lack acknowledged records. */
import type { TopicImage } from '@kavka/controller'
import type { NodeId } from '@kavka/protocol'
import { isOfReplica, isUploaded } from './disk-copies.ts'
import type { Copy } from './disk-copies.ts'
import { nodeAway, nodeBack } from './node-steps.ts'
import { pickFrom } from './operator-load.ts'
import type { Scene, Step } from './scene.ts'
import { trimTopic } from './topic-steps.ts'

const UNCLEAN_ELECTION = 1
const IDLE_TOPIC = 'idle'
/** The longest session timeout, the timeout of unclean recovery, and time for the nodes to start. */
const RECOVERY_MS_MAX = 70_000

/** A node returns while the node that took over from it is away, and the operator does not wait for the latter. */
export const uncleanElection: Step = async (scene, random) => {
  const { hosts } = scene
  if (hosts.down.length === 0) await nodeAway(scene, random)
  await scene.sleep(2_000 * random.unit())
  for (const topic of scene.topics) if (random.below(2) === 0) await trimTopic(scene, topic, random)
  await nodeAway(scene, random)
  await electLeaderless(scene)
  if (random.below(3) === 0) return
  await scene.sleep(10_000 * random.unit())
  await nodeBack(scene, random)
}

/** L6: after a power failure that one node does not survive, an empty partition with two replicas gets a leader. */
export const powerFailureWithIdleTopic: Step = async (scene, random) => {
  const { hosts, commands, cluster, world, load } = scene
  if (!(await scene.heal()) || (await commands.kavka(`topic create ${IDLE_TOPIC} -p 1 -r 2`)) === null) return
  await scene.heal()
  await scene.sleep(1_000)
  const state = () => scene.image.topics.byName.get(IDLE_TOPIC)!.partitions[0]!
  const dead = pickFrom(
    random,
    state().replicas.filter((id) => load.voterCount > 1 || id !== 1),
  )
  const survivor = state().replicas.find((id) => id !== dead)!
  // Only the operating system makes the files of an empty log durable.
  cluster.machine(survivor).disk.writeBackNames()
  hosts.crashAll('power')
  for (const id of hosts.members) if (id !== dead) hosts.start(id)
  const isLed = await scene.until(() => hosts.isCurrent(survivor) && state().leader === survivor, RECOVERY_MS_MAX)
  // If the dead node was fenced last, it could have committed records alone.
  if (isLed || state().lastKnownElr.includes(survivor))
    world.judge('L6 EmptyLogIsElected', isLed, () => ({ survivor, partition: JSON.stringify(state()) }))
  await scene.heal()
  await commands.kavka(`topic delete ${IDLE_TOPIC} --yes --purge`)
}

/** Requests an unclean election for each partition without a leader. That gives up the replicas that are absent. */
export async function electLeaderless(scene: Scene): Promise<void> {
  const { hosts, copies, commands, world, image } = scene
  const present = hosts.members.filter((id) => hosts.isCurrent(id))
  copies.audit()
  const topicPartitions = [...image.topics.byId.values()].flatMap((topic) => {
    const partitions = topic.partitions.filter(({ leader }) => leader === null).map(({ partition }) => partition)
    if (partitions.length === 0) return []
    if (present.length < hosts.members.length) giveUpAbsent(scene, topic, partitions, present)
    return [{ topic: topic.name, partitions }]
  })
  if (topicPartitions.length === 0) return
  world.probes.hit('unclean election requested')
  await commands.withClient(`unclean election of ${JSON.stringify(topicPartitions)}`, async (client) => {
    const body = { electionType: UNCLEAN_ELECTION, topicPartitions, timeoutMs: 10_000 }
    return (await client.toController('ElectLeaders', body)).replicaElectionResults
  })
}

/** Consumers lose the records that only absent replicas have. A replica that knew them as committed keeps the bytes. */
function giveUpAbsent(scene: Scene, topic: TopicImage, partitions: readonly number[], present: NodeId[]): void {
  const { ledger, copies, image } = scene
  const lineage = ledger.lineageOf(topic.id, image)
  if (lineage === null) return copies.giveUpCoordinatorState(topic.name)
  lineage.giveUpTails(partitions, scene.world.nowMs)
  for (const ack of lineage.acks) {
    const { partition, count } = ack.batch
    if (ack.claim !== 'served' || !partitions.includes(partition)) continue
    const replicas = topic.partitions[partition]!.replicas.filter((id) => present.includes(id))
    const found = copies.copiesOf(ack)
    if (found.some((copy) => isUploaded(copy) || (replicas.includes(copy.node) && isOfReplica(copy)))) continue
    ack.claim = found.some((copy) => checkpointedHighWatermark(scene, copy) >= ack.base + count) ? 'kept' : 'nothing'
  }
}

function checkpointedHighWatermark({ cluster }: Scene, { node, path }: Copy): number {
  const [, directory, topic, partition] = /^(.*)\/(.*)-(\d+)\/[^/]+$/.exec(path) ?? []
  const { disk } = cluster.machine(node)
  const file = `${directory}/replication-offset-checkpoint`
  if (!disk.exists(file)) return 0
  return Number(new RegExp(`^${topic} ${partition} (\\d+)$`, 'm').exec(disk.peek(file).toString())?.[1] ?? 0)
}
