/** The operator moves replicas between brokers and between disks. */
import { seededRandom } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import type { NodeId, PlacementStatusReport } from '@kavka/protocol'
import { pickFrom, pickIfAny } from './operator-load.ts'
import { PARTITION_COUNT } from './scene.ts'
import type { Scene, Step } from './scene.ts'

const FAILED_DISK = '/failed'

export const rebalance: Step = async (scene, random) => {
  await startOperation(scene, 'cluster rebalance', random)
}

export const changeReplication: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  const least = Number(scene.load.properties['min.insync.replicas'] ?? 1)
  const replicas = Math.max(least, 1 + random.below(Math.min(3, scene.load.nodeCount)))
  if (topic !== null) await startOperation(scene, `topic alter ${topic.name} --replicas ${replicas}`, random)
}

/** Once the command reports completion, the broker's disks are erased. The broker then returns as a new one. */
export const decommission: Step = async (scene, random) => {
  const { hosts, copies, load, world } = scene
  const id = pickFrom(random, hosts.members)
  const operationId = await startOperation(scene, `broker decommission ${id} --keep-controller`, random)
  if (operationId === null) return
  if (await completes(scene, operationId)) {
    await hosts.stop(id, 'kill')
    copies.discarding(() => hosts.erase(id, load.dataDirectories))
    world.probes.hit('decommissioned broker erased')
  }
  await recommission(scene, id)
}

export async function recommission(scene: Scene, id: NodeId): Promise<void> {
  const { hosts, commands } = scene
  // The node may be the only voter, so it starts before the command. It cannot register until then.
  hosts.repairs.set(id, () => {})
  hosts.startAll()
  while ((await commands.kavka(`broker recommission ${id}`)) === null) await scene.sleep(1_000)
  await scene.until(() => hosts.isCurrent(id), 20_000)
  hosts.repairs.delete(id)
}

/** Once the command reports completion, the disk is replaced. Sometimes the disk fails during the drain. */
export const drain: Step = async (scene, random) => {
  const { hosts, copies, load, world, cluster } = scene
  const id = pickIfAny(random, hosts.running)
  if (id === undefined) return
  const directory = pickFrom(random, load.dataDirectories)
  const operationId = await startOperation(scene, `broker drain-disk ${id} ${directory}`, random)
  if (operationId === null) return
  const { disk } = cluster.machine(id)
  if (random.below(2) === 0) {
    await scene.sleep(1_500 * random.unit())
    await hosts.stop(id, 'kill')
    world.probes.hit('disk failed during a drain')
    failDisk(scene, id, directory)
    hosts.start(id)
  }
  const isCompleted = await completes(scene, operationId)
  if (isCompleted || disk.exists(FAILED_DISK)) await hosts.stop(id, 'clean')
  if (disk.exists(FAILED_DISK)) repairDisk(scene, id, directory)
  if (isCompleted) {
    copies.discarding(() => hosts.erase(id, [directory]))
    world.probes.hit('drained disk discarded')
  }
  hosts.start(id)
  await uncordon(scene, id)
}

/** The node must be stopped. */
export function failDisk({ cluster, world }: Scene, id: NodeId, directory: string): void {
  const { disk } = cluster.machine(id)
  world.note(`${directory} of node ${id} cannot be opened`)
  disk.rename(directory, FAILED_DISK)
  disk.writeFile(directory, '')
}

export function repairDisk({ cluster }: Scene, id: NodeId, directory: string): void {
  const { disk } = cluster.machine(id)
  disk.removeFile(directory)
  disk.rename(FAILED_DISK, directory)
  disk.syncDirectory('/')
}

export async function uncordon({ commands }: Scene, id: NodeId): Promise<void> {
  await commands.withClient(`uncordon the directories of broker ${id}`, async (client) => {
    const configs = [{ name: 'cordoned.log.dirs', configOperation: 1, value: null }]
    const resources = [{ resourceType: ConfigResourceType.BROKER, resourceName: String(id), configs }]
    return (await client.toBroker(id, 'IncrementalAlterConfigs', { resources })).responses[0]?.errorCode
  })
}

export const moveBetweenDisks: Step = async (scene, random) => {
  const found = scene.anyPartition(random)
  if (found === null) return
  const { topic, state } = found
  const id = pickFrom(random, state.replicas)
  const path = scene.load.dataDirectories.find(
    (one) => !scene.cluster.machine(id).disk.exists(`${one}/${topic.name}-${state.partition}`),
  )
  if (path === undefined || !scene.hosts.isCurrent(id)) return
  scene.world.probes.hit('replica moved between disks')
  await scene.commands.withClient(
    `move ${topic.name}-${state.partition} to ${path} of broker ${id}`,
    async (client) => {
      const dirs = [{ path, topics: [{ name: topic.name, partitions: [state.partition] }] }]
      return (await client.toBroker(id, 'AlterReplicaLogDirs', { dirs })).results
    },
  )
}

export const moveReplica: Step = async (scene, random) => {
  const topic = scene.anyTopic(random)
  if (topic !== null) await moveReplicaOf(scene, topic.name, random.below(2 ** 30))
}

/** Reassigns one partition. The same seed requests the same reassignment again. */
export async function moveReplicaOf(
  { hosts, load, commands }: Scene,
  name: string,
  seed: number,
  among = hosts.members,
): Promise<void> {
  const random = seededRandom(seed)
  const partitionIndex = random.below(PARTITION_COUNT)
  const left = [...among]
  const replicas: NodeId[] = []
  while (replicas.length < load.replicationFactor && left.length > 0)
    replicas.push(...left.splice(random.below(left.length), 1))
  await commands.withClient(`reassign ${name}-${partitionIndex} to ${replicas.join()}`, async (client) => {
    const body = { timeoutMs: 5_000, topics: [{ name, partitions: [{ partitionIndex, replicas }] }] }
    return (await client.toController('AlterPartitionReassignments', body)).responses[0]?.partitions[0]?.errorCode
  })
}

/** Returns the ID of the operation, or null if none has started. A low throttle lets the next steps overlap with it. */
export async function startOperation({ commands, world }: Scene, line: string, random: Random): Promise<number | null> {
  const throttle = pickFrom(random, ['', ' --throttle 2KiB'])
  await commands.kavka('cluster rebalance --cancel')
  const output = await commands.kavka<Partial<PlacementStatusReport>>(`${line} --yes --detach${throttle}`)
  if (output?.operation == null) return null
  world.probes.hit('placement operation started')
  return output.operation.id
}

/** Waits for the operation, and cancels it if it does not complete. */
export async function completes(scene: Scene, operationId: number): Promise<boolean> {
  for (let attempt = 0; attempt < 8; attempt++) {
    await scene.sleep(2_000)
    const operation = (await scene.commands.kavka<PlacementStatusReport>('cluster rebalance --status'))?.operation
    if (operation?.id === operationId && operation.state !== 'running') return operation.state === 'completed'
  }
  await scene.commands.kavka('cluster rebalance --cancel')
  return false
}
