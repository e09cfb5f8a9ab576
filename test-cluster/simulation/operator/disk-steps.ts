/** Disks are replaced, bytes flip on them, and segments disappear. */
import { dirname } from 'node:path/posix'
import type { Random } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { filesIn, isDiscarded, isOfReplica, isUploaded } from './disk-copies.ts'
import { startInAnyOrder } from './node-steps.ts'
import { pickFrom, pickIfAny } from './operator-load.ts'
import { ALL_PARTITIONS } from './scene.ts'
import type { Scene, Step } from './scene.ts'

const HEADER_BYTES = 61

export const replaceDisk: Step = async (scene, random) => {
  const { hosts, load } = scene
  const id = pickFrom(random, hosts.members)
  const isWithAll = random.below(3) === 0
  if (isWithAll) hosts.crashAll('power')
  else await hosts.stop(id, 'power')
  loseDisks(scene, [id], () => hosts.erase(id, [pickFrom(random, load.dataDirectories)]))
  scene.world.probes.hit('disk replaced')
  if (isWithAll) await startInAnyOrder(scene, random)
  else hosts.start(id)
}

/** Runs `erase`, and gives up what only these nodes are certain to have besides the clients' records. */
export function loseDisks(scene: Scene, ids: readonly NodeId[], erase: () => void): void {
  const { ledger, image, hosts, world } = scene
  const isLost = (id: NodeId): boolean => ids.includes(id) || hosts.suspects.has(id)
  for (const { id, name, partitions } of image.topics.byId.values()) {
    const lost = partitions.flatMap(({ partition, isr, elr }) => ([...isr, ...elr].every(isLost) ? [partition] : []))
    if (lost.length === 0) continue
    const lineage = ledger.lineageOf(id, image)
    if (lineage === null) scene.copies.giveUpCoordinatorState(name)
    else lineage.giveUpTails(lost, world.nowMs)
  }
  for (const lineage of ledger.lineages) if (lineage.isDeleted) lineage.giveUpTails(ALL_PARTITIONS, world.nowMs)
  for (const id of ids) hosts.suspects.add(id)
  scene.copies.destroying(erase)
}

export const flip: Step = async (scene, random) => flipByte(scene, random)

export const flipAndCrash: Step = async (scene, random) => {
  scene.hosts.crashAll(pickFrom(random, ['kill', 'power'] as const))
  flipByte(scene, random)
  await startInAnyOrder(scene, random)
}

/** All files of one segment disappear while the node is down. Each partition is hit once at most, as by a flip. */
export const loseSegment: Step = async (scene, random) => {
  const { hosts, load, cluster, world } = scene
  const id = pickIfAny(random, hosts.running)
  if (id === undefined) return
  await hosts.stop(id, 'clean')
  const { disk } = cluster.machine(id)
  const files = load.dataDirectories.flatMap((directory) =>
    disk.exists(directory) ? [...filesIn(disk, directory)] : [],
  )
  const segments = files.filter(
    (path) => /-\d+\/\d{20}\.log$/.test(path) && disk.sizeBytes(path) > 0 && !scene.flipped.has(subjectOf(path)),
  )
  const path = pickIfAny(random, segments)
  if (path !== undefined) {
    scene.flipped.add(subjectOf(path))
    world.note(`${path} of node ${id} disappears with its indexes`)
    world.probes.hit('segment removed')
    loseDisks(scene, [id], () => {
      for (const file of files) if (file.startsWith(path.slice(0, -'log'.length))) disk.removeFile(file)
      disk.syncDirectory(dirname(path))
    })
  }
  hosts.start(id)
}

/** A byte flips in a batch that only the replicas have. The operator then removes the intact replicas for a while. */
export const flipAndShrink: Step = async (scene, random) => {
  const { hosts, copies, commands, cluster, world } = scene
  const topic = (await scene.heal()) ? scene.anyTopic(random) : null
  copies.audit()
  const local = topic?.lineage.acks.filter((one) => !one.isTrimmed && !copies.copiesOf(one).some(isUploaded))
  const ack = pickIfAny(random, local ?? [])
  if (topic === null || ack === undefined) return
  const copy = pickIfAny(random, copies.copiesOf(ack).filter(isOfReplica))
  const { replicas, partition: partitionIndex } = topic.partitions[ack.batch.partition]!
  if (copy === undefined || replicas.length < 2 || scene.flipped.has(subjectOf(copy.path))) return
  scene.flipped.add(subjectOf(copy.path))
  const { disk } = cluster.machine(copy.node)
  const position = copy.at + HEADER_BYTES
  world.note(`byte ${position} flips in ${copy.path} of node ${copy.node}`)
  loseDisks(scene, [copy.node], () => disk.corrupt(copy.path, position, Buffer.of(~disk.peek(copy.path)[position]!)))
  for (const target of [[copy.node], replicas]) {
    await commands.withClient(`reassign ${topic.name}-${partitionIndex} to ${target.join()}`, async (client) => {
      const topics = [{ name: topic.name, partitions: [{ partitionIndex, replicas: target }] }]
      return (await client.toController('AlterPartitionReassignments', { timeoutMs: 5_000, topics })).errorCode
    })
    const state = () => scene.image.topics.byId.get(topic.id)!.partitions[partitionIndex]!
    const isComplete = (): boolean => state().replicas.join() === target.join() && hosts.problem() === null
    if (await scene.until(isComplete, 30_000)) world.probes.hit('reassigned to a corrupt replica')
  }
}

/** Flips a byte in any file of one node. Each partition is hit once at most, so its other replicas are intact. */
function flipByte(scene: Scene, random: Random): void {
  const { hosts, load, cluster, world } = scene
  const id = pickFrom(random, hosts.members)
  const { disk } = cluster.machine(id)
  const files = load.dataDirectories
    .flatMap((directory) => (disk.exists(directory) ? [...filesIn(disk, directory)] : []))
    .filter((path) => disk.sizeBytes(path) > 0 && !isDiscarded(path) && !scene.flipped.has(subjectOf(path)))
  // Each kind of file is equally likely, except that half of the flips hit the clients' segments.
  const segments = files.filter((path) => path.endsWith('.log') && !path.includes('/__'))
  const kinds = Map.groupBy(files, (path) => path.replace(/^.*[/.]/, ''))
  const path = pickIfAny(random, random.below(2) === 0 ? segments : (pickIfAny(random, [...kinds.values()]) ?? []))
  if (path === undefined) return
  const content = disk.peek(path)
  const isSegment = path.endsWith('.log')
  const position = random.below(
    isSegment && random.below(5) === 0 ? Math.min(HEADER_BYTES, content.length) : content.length,
  )
  const flipped = Buffer.from(content)
  flipped[position]! ^= random.below(2) === 0 ? 1 << random.below(8) : 1 + random.below(255)
  scene.flipped.add(subjectOf(path))
  world.note(
    `byte ${position} of ${content.length} flips from ${content[position]} to ${flipped[position]} in ${path} of node ${id}`,
  )
  world.probes.hit(isSegment ? 'byte flipped in a segment' : 'byte flipped in another file')
  const corrupt = (): void => disk.corrupt(path, position, flipped.subarray(position, position + 1))
  if (isSegment) return loseDisks(scene, [id], corrupt)
  corrupt()
  // A node may refuse a file that it cannot rebuild. The operator then corrects the file.
  const earlier = hosts.repairs.get(id)
  hosts.repairs.set(id, () => {
    earlier?.()
    if (!disk.exists(path) || !disk.peek(path).equals(flipped)) return
    world.note(`the operator corrects ${path} of node ${id}`)
    disk.corrupt(path, position, content.subarray(position, position + 1))
  })
}

/** The partition number that a file belongs to, with or without the topic's name, which a restore can change. */
function subjectOf(path: string): string {
  const found = /\/(__\w+)?[^/]*?-(\d+)(\.[^/]+)?\/[^/]+\.log$/.exec(path)
  return found === null ? path : `${found[1] ?? ''}-${found[2]}`
}
