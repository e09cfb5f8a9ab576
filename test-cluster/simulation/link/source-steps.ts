/** The changes that an operator makes to the topics of the writable cluster. */
import { alterReassignments, createPartitions, createTopics, deleteRecords, deleteTopics } from '@kavka/client'
import type { Random } from '@kavka/kernel'
import { pickFrom, pickIfAny } from '../operator/operator-load.ts'
import { blockRoutes } from './cluster-pair.ts'
import { COMPACTED_TOPIC, FRAGILE_TOPIC, LINKED_TOPICS, settingsOfTopic } from './link-load.ts'
import type { Site } from './site.ts'

const UNCLEAN_ELECTION = 1
const ELECTION_MS_MAX = 12_000
const MOVE_MS_MAX = 4_000
const ISOLATION_MS_MAX = 40_000

export async function createTopic({ cluster: { swarm }, commands }: Site, name: string): Promise<void> {
  const { replicationFactor, nodeCount } = swarm
  // Node 1 may be the only controller, so it must stay up during an election.
  const placement =
    name === FRAGILE_TOPIC && nodeCount === 3 ? { assignment: [[2, 3]] } : { partitions: 1, replicationFactor }
  const topic = { name, ...placement, configs: settingsOfTopic(name, swarm.link!) }
  await commands.withClient(`create ${name}`, (client) => createTopics(client, [topic]))
}

/** Creates a topic, or gives it a second partition. */
export async function grow(site: Site, random: Random): Promise<void> {
  const name = pickFrom(random, LINKED_TOPICS)
  if (!site.cluster.image.topics.byName.has(name)) return createTopic(site, name)
  await site.commands.withClient(`grow ${name}`, (client) => createPartitions(client, [{ name, count: 2 }]))
}

export async function recreate(site: Site, random: Random): Promise<void> {
  const name = pickFrom(random, LINKED_TOPICS)
  await site.commands.withClient(`delete ${name}`, (client) => deleteTopics(client, [name]))
  if (random.below(4) > 0) await createTopic(site, name)
}

export async function trim(site: Site, random: Random): Promise<void> {
  const id = pickIfAny(
    random,
    site.partitions.filter(({ topic }) => topic !== COMPACTED_TOPIC),
  )
  if (id === undefined) return
  const beforeOffset = pickFrom(random, [-1, random.below(site.history.of(id).highWatermark + 1)])
  await site.commands.withClient(`trim ${id.topic}`, (client) => deleteRecords(client, [{ ...id, beforeOffset }]))
}

/** Cuts a broker off from the other nodes. Clients and the link still reach it. */
export async function isolate(site: Site, random: Random): Promise<void> {
  const { cluster } = site
  const id = pickFrom(random, cluster.nodeIds)
  const others = cluster.nodeIds.filter((other) => other !== id)
  const routes = others.flatMap((other) => [[id, other] as const, [other, id] as const])
  cluster.world.note(`fault source-isolate ${site.name} ${id}`)
  const unblock = blockRoutes(cluster, routes, 'cut')
  await site.until(() => cluster.isHealing, ISOLATION_MS_MAX * random.unit())
  unblock()
}

/** Replaces the leader of the compacted topic with a new replica, which copies a log that is already compacted. */
export async function moveCompacted(site: Site): Promise<void> {
  const { cluster, commands } = site
  const id = { topic: COMPACTED_TOPIC, partition: 0 }
  const current = () => cluster.image.topics.byName.get(id.topic)?.partitions[0]
  const { leader, replicas: before } = current() ?? { replicas: cluster.nodeIds }
  const spare = cluster.nodeIds.find((one) => !before.includes(one))
  if (spare === undefined) return
  const replicas = [spare, ...before.filter((one) => one !== leader)].slice(0, cluster.swarm.replicationFactor)
  await commands.withClient(`move ${id.topic}`, (client) => alterReassignments(client, [{ ...id, replicas }]))
  await site.until(() => current()?.leader === spare, MOVE_MS_MAX)
}

/** A standby's replica misses the last copied records and the cutover, and is then elected. */
export async function electAcrossCutover(site: Site, random: Random, cutOver: () => Promise<void>): Promise<void> {
  let isCutOver = false
  const once = (): Promise<void> => (isCutOver ? Promise.resolve() : ((isCutOver = true), cutOver()))
  if (commitsAlone(site, FRAGILE_TOPIC)) await electUnclean(site, random, FRAGILE_TOPIC, once)
  await once()
}

/** A standby's replica is elected after a long absence, and copies the missed records again. */
export async function electStale(site: Site, random: Random): Promise<void> {
  const linked = site.linkedTopics.map(({ name }) => name).filter((name) => commitsAlone(site, name))
  const name = pickIfAny(random, linked)
  if (name !== undefined) await electUnclean(site, random, name, () => site.sleep(ELECTION_MS_MAX * random.unit()))
}

function commitsAlone({ cluster }: Site, name: string): boolean {
  return cluster.image.topics.byName.get(name)?.partitions[0]!.replicas.length === 2 && cluster.swarm.minIsr === 1
}

/** Stops a follower, lets the leader commit records alone, runs `meanwhile`, and then elects the follower. */
export async function electUnclean(
  site: Site,
  random: Random,
  name = FRAGILE_TOPIC,
  meanwhile?: () => Promise<void>,
): Promise<void> {
  const { cluster, injector, history, commands } = site
  const { processes, world, voterIds } = cluster
  const topic = cluster.image.topics.byName.get(name)
  if (topic === undefined) return createTopic(site, name)
  const { leader, replicas } = topic.partitions[0]!
  const follower = replicas.find((id) => id !== leader)
  const mayBreak = (): boolean => !injector.mustBeQuiet
  if (leader === null || follower === undefined || !mayBreak()) return
  if (voterIds.length === 1 && replicas.includes(voterIds[0]!)) return
  const partition = history.of({ topicId: topic.id, partition: 0 })
  processes.kill(follower, 'kill')
  const endOffset = partition.highWatermark + random.below(6)
  await site.until(() => partition.highWatermark > endOffset || !mayBreak(), ELECTION_MS_MAX)
  if (meanwhile !== undefined) await meanwhile()
  await site.sleep(300 * random.unit())
  processes.restartLater(follower, 0)
  if (!mayBreak()) return
  processes.kill(leader, 'kill')
  const isDue = (): boolean =>
    cluster.image.topics.byId.get(topic.id)?.partitions[0]!.leader === null &&
    cluster.node(follower)?.isServing === true
  if (await site.until(isDue, ELECTION_MS_MAX)) {
    const stableEnds = cluster.image.topics.byId
      .get(topic.id)!
      .partitions[0]!.replicas.filter((id) => id !== leader)
      .map((id) => cluster.node(id)?.logs?.get({ topic: name, partition: 0 })?.lastStableOffset ?? 0)
    // The request is retried, so the election can happen at any time until the command ends.
    const affected = { start: Math.min(...stableEnds), end: Infinity }
    partition.lineage.elections.push(affected)
    partition.mayHaveShrunk = true
    const body = { electionType: UNCLEAN_ELECTION, topicPartitions: [{ topic: name, partitions: [0] }] }
    world.probes.hit('unclean election requested')
    await commands.withClient('unclean election', (client) => client.toController('ElectLeaders', body))
    affected.end = Math.max(partition.highWatermark, partition.lineage.writtenEnd)
  }
  processes.restartLater(leader, 0)
}
