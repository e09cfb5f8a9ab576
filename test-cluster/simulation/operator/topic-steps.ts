/** The operator deletes, re-creates, restores, purges and trims topics. */
import type { Random } from '@kavka/kernel'
import { listTrash as listDeletedTopics } from '@kavka/operations'
import { buildBatch } from '@kavka/protocol'
import type { TrashedTopicSummary } from '@kavka/protocol'
import { tierSettingsOf } from '../tiering/tier-load.ts'
import { outlastsJournal } from './copy-checks.ts'
import { filesIn } from './disk-copies.ts'
import type { Lineage, LiveTopic } from './ledger.ts'
import { lateMetadata, nodeAway, nodeBack } from './node-steps.ts'
import { pickFrom, pickIfAny, SMALL_DISK_BYTES } from './operator-load.ts'
import { moveReplicaOf } from './placement-steps.ts'
import { PARTITION_COUNT, TOPIC_NAMES } from './scene.ts'
import type { Scene, Step } from './scene.ts'

interface Trashed extends TrashedTopicSummary {
  readonly lineage: Lineage
}

const BULK_BATCH_BYTES = 60_000

export async function create({ commands, ledger, load, cluster }: Scene, name: string): Promise<void> {
  const tiered = Object.entries(tierSettingsOf(cluster.swarm.tiering)).map((setting) => setting.join('='))
  const settings = [ledger.newTag(), ...tiered].join(' -c ')
  await commands.kavka(`topic create ${name} -p ${PARTITION_COUNT} -r ${load.replicationFactor} -c ${settings}`)
}

export async function listTrash({ commands, ledger }: Scene): Promise<Trashed[] | null> {
  let topics: readonly TrashedTopicSummary[] | undefined
  await commands.withClient('kavka topic trash', async (client) => {
    topics = (await listDeletedTopics(client)).topics
    return topics.map(({ name }) => name)
  })
  return (
    topics?.flatMap((topic) => {
      const lineage = ledger.lineageOf(topic.topicId, undefined)
      return lineage === null ? [] : [{ ...topic, lineage }]
    }) ?? null
  )
}

function freeNames({ image }: Scene): string[] {
  return TOPIC_NAMES.filter((name) => !image.topics.byName.has(name))
}

export async function deleteTopic(scene: Scene, topic: LiveTopic, isPurged = false): Promise<void> {
  const { name, lineage } = topic
  // A reassignment can complete until the deletion, and then only its targets hold the topic.
  const { partitions } = scene.image.topics.byId.get(topic.id) ?? topic
  const hasTrash = scene.load.properties['kavka.topic.trash.retention.ms'] !== '0'
  const targets = partitions.flatMap((one) => one.replicas.filter((id) => !one.removingReplicas.includes(id)))
  lineage.holders = hasTrash ? targets : []
  lineage.isDeleted = true
  if (isPurged) requestPurge(scene, lineage)
  const output = await scene.commands.kavka(`topic delete ${name} --yes${isPurged ? ' --purge' : ''}`)
  if (output !== null && isPurged) confirmPurge(scene, lineage)
  // An interrupted request must not delete the next topic with this name.
  if (output === null) await scene.heal()
}

/** Returns true if the command has succeeded. */
export async function restoreTopic(scene: Scene, topic: Trashed, name: string, mayLoseData: boolean): Promise<boolean> {
  const { commands, copies, hosts, world } = scene
  const { lineage } = topic
  const line = `topic restore ${topic.name} --id=${topic.topicId}${name === topic.name ? '' : ` --as ${name}`}`
  let output = await commands.kavka(line)
  if (output === null && mayLoseData) {
    // The flag gives up the replicas that the controller cannot reach, and no others.
    const absent = hosts.members.filter((id) => hosts.down.includes(id) || !hosts.isCurrent(id))
    copies.audit()
    for (const ack of lineage.acks) {
      // The journal entries of a log that the trash has evicted are no copy.
      const reachable = copies.copiesOf(ack).filter(({ node }) => !absent.includes(node))
      if (reachable.length === 0 || (copies.mayBeErased(lineage) && !outlastsJournal(reachable))) ack.claim = 'nothing'
      const decided = copies.copiesWithOutcome(ack)
      if (decided.length > 0 && decided.every(({ node }) => absent.includes(node))) ack.isMarkerLost = true
    }
    lineage.lossyRestoreMs = world.nowMs
    output = await commands.kavka(`${line} --allow-data-loss`)
    if (output !== null) world.probes.hit('topic restored with data loss')
  }
  if (output === null) return false
  world.probes.hit(name === topic.name ? 'topic restored' : 'topic restored under another name')
  copies.audit()
  lineage.isDeleted = false
  return true
}

export const deleteAny: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  if (topic !== null) await deleteTopic(scene, topic)
}

export const recreate: Step = async (scene, random) => {
  if (freeNames(scene).length < 2) await deleteAny(scene, random)
  const [name] = freeNames(scene)
  if (name !== undefined) await create(scene, name)
}

export const restore: Step = async (scene, random) => {
  const topic = pickIfAny(random, (await listTrash(scene)) ?? [])
  if (topic === undefined) return recreate(scene, random)
  await restoreUnderFreeName(scene, topic, random)
}

/** The mistake and its correction, with the things that can happen in between. */
export const deleteAndRestore: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  if (topic === null) return recreate(scene, random)
  const sometimes = async (oneIn: number, action: () => Promise<unknown>): Promise<void> => {
    if (random.below(oneIn) === 0) await action()
  }
  await sometimes(3, () => nodeAway(scene, random))
  await sometimes(3, () => trimTopic(scene, topic, random))
  const isMoving = random.below(4) === 0
  const moveSeed = random.below(2 ** 30)
  if (isMoving) await moveReplicaOf(scene, topic.name, moveSeed)
  await sometimes(4, () => lateMetadata(scene, random))
  await deleteTopic(scene, topic)
  await sometimes(3, () => create(scene, topic.name))
  await scene.sleep(random.unit() * pickFrom(random, [50, 1_500, 5_000]))
  await sometimes(4, () => nodeAway(scene, random))
  await sometimes(2, () => nodeBack(scene, random))
  const trashed = (await listTrash(scene))?.find(({ lineage }) => lineage === topic.lineage)
  if (trashed === undefined) return
  await restoreUnderFreeName(scene, trashed, random, async (name) => {
    if (isMoving && (await scene.until(() => scene.image.topics.byName.has(name), 3_000, 1)))
      await moveReplicaOf(scene, name, moveSeed)
  })
}

/** A topic is replaced while a coordinator still knows the old one, which is then restored under another name. */
export const recreateUnheard: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  if (topic === null) return recreate(scene, random)
  await lateMetadata(scene, random)
  await deleteTopic(scene, topic)
  await create(scene, topic.name)
  await scene.sleep(10_000 * random.unit())
  const trashed = (await listTrash(scene))?.find(({ lineage }) => lineage === topic.lineage)
  if (trashed !== undefined) await restoreUnderFreeName(scene, trashed, random)
}

export const purge: Step = async (scene, random) => {
  const trashed = pickIfAny(random, (await listTrash(scene)) ?? [])
  const live = scene.anyTopic(random)
  if (trashed !== undefined && trashed.restore === null) {
    requestPurge(scene, trashed.lineage)
    const output = await scene.commands.kavka(`topic purge ${trashed.name} --id=${trashed.topicId} --yes`)
    if (output !== null) confirmPurge(scene, trashed.lineage)
  } else if (live !== null) {
    await deleteTopic(scene, live, true)
    await create(scene, live.name)
  }
}

/** A broker returns with a replica that it no longer has in the metadata, and the topic is purged. */
export const purgeAfterMove: Step = async (scene, random) => {
  await nodeAway(scene, random)
  const topic = scene.anyTopic(random)
  if (topic === null) return
  await moveReplicaOf(scene, topic.name, random.below(2 ** 30), scene.hosts.running)
  await scene.sleep(3_000 * random.unit())
  await nodeBack(scene, random)
  await deleteTopic(scene, topic, true)
  await create(scene, topic.name)
}

export const trim: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  if (topic !== null) await trimTopic(scene, topic, random)
}

/** Deletes a topic that takes most of the disk, and loads it again at full speed. */
export const fillDisk: Step = async (scene, random) => {
  const { commands, cluster, world, load } = scene
  const records = buildBatch([{ timestamp: scene.process.wallMs(), key: null, value: Buffer.alloc(BULK_BATCH_BYTES) }])
  const topicData = [{ name: 'import', partitionData: [{ index: 0, records }] }]
  for (let round = 0; round < 2 && (await scene.heal()); round++) {
    await commands.kavka(`topic create import -r ${load.nodeCount}`)
    await commands.withClient('load import', async (client) => {
      for (let bytes = 0; bytes < SMALL_DISK_BYTES * 0.6; bytes += records.length)
        await client.toLeader(
          { topic: 'import', partition: 0 },
          'Produce',
          { acks: -1, timeoutMs: 5_000, topicData },
          { versionMax: 12 },
        )
    })
    world.judge('D8 TrashYieldsToWrites', true, {})
    await commands.kavka('topic delete import --yes')
    await scene.sleep(1_000 + 4_000 * random.unit())
    if ([...filesIn(cluster.machine(scene.hosts.members[0]!).disk)].some((path) => /import.*-trash/.test(path)))
      world.probes.hit('trash filled a disk')
  }
}

async function restoreUnderFreeName(
  scene: Scene,
  topic: Trashed,
  random: Random,
  meanwhile: (name: string) => Promise<void> = async () => {},
): Promise<void> {
  const free = freeNames(scene)
  const name = free.includes(topic.name) && random.below(4) > 0 ? topic.name : pickIfAny(random, free)
  if (name !== undefined) await Promise.all([restoreTopic(scene, topic, name, random.below(3) > 0), meanwhile(name)])
}

export async function trimTopic(scene: Scene, { name, lineage }: LiveTopic, random: Random): Promise<void> {
  const { commands, world, cluster, hosts } = scene
  const partition = random.below(PARTITION_COUNT)
  const acks = lineage.acks.filter(({ batch, claim }) => batch.partition === partition && claim === 'served')
  const last = pickIfAny(random, acks.slice(-4))
  if (last === undefined) return
  const offset = last.base + random.below(last.batch.count + 1)
  const request = lineage.requestTrim(partition, offset)
  const output = await commands.kavka(`topic trim ${name} -p ${partition} --before ${offset} --yes`)
  request.endedMs = world.nowMs
  const state = scene.image.topics.byName.get(name)?.partitions[partition]
  if (output === null || state?.leader == null) return
  const isKnownToAll = state.replicas.every((id) => state.isr.includes(id) && hosts.isCurrent(id))
  const leader = cluster.node(state.leader)
  const exemption = () => (isKnownToAll || leader?.process.isAlive === true ? null : 'trim missed by a replica')
  lineage.trims.set(partition, { offset, atMs: world.nowMs, exemption })
}

function requestPurge(scene: Scene, lineage: Lineage): void {
  noteUnawareNodes(scene, lineage)
  lineage.purge = 'requested'
}

function confirmPurge(scene: Scene, lineage: Lineage): void {
  noteUnawareNodes(scene, lineage)
  lineage.purge = 'confirmed'
  scene.world.probes.hit('topic purged')
}

/** Runs before and after the command, because a node can miss the purge and serve by the time the command returns. */
function noteUnawareNodes({ hosts }: Scene, lineage: Lineage): void {
  for (const id of hosts.members)
    if (!hosts.isServing(id) && !lineage.holders.includes(id)) lineage.unawareNodes.add(id)
}
