/** A disk is unmounted or replaced under a running node, or is missing at its start. The disk always comes back. */
import { dirname } from 'node:path/posix'
import type { Random } from '@kavka/kernel'
import { METADATA_FOLDER } from '@kavka/node'
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import { filesIn } from './disk-copies.ts'
import { pickFrom, pickIfAny } from './operator-load.ts'
import type { Scene, Step } from './scene.ts'

/** The node checks its directories every second. */
const NOTICE_MS = 2_000

/** What the path leads to while the node's disk is away. A copy has the names that the node expects. */
export type Substitute = 'mount point' | 'empty disk' | 'copy'

export interface SwappedMount {
  readonly directory: string
  readonly substitute: Substitute
  /** Whether the substitute still has exactly the files that it had at first. */
  isUntouched(): boolean
  restore(): void
}

export function swapMount(disk: MemoryFileSystem, directory: string, substitute: Substitute): SwappedMount {
  const contentOf = (): Map<string, Buffer> =>
    new Map(Array.from(filesIn(disk, directory), (path) => [path, disk.peek(path)]))
  const original = contentOf()
  const volume = disk.unmount(directory)
  if (substitute !== 'mount point') disk.mount(directory)
  for (const [path, content] of substitute === 'copy' ? original : []) {
    disk.makeDirectory(dirname(path))
    disk.writeFile(path, content)
  }
  const [names, before] = [disk.list(directory).join(), contentOf()]
  return {
    directory,
    substitute,
    isUntouched: () => {
      const after = contentOf()
      const isSame = [...before].every(([path, content]) => after.get(path)?.equals(content) === true)
      return isSame && after.size === before.size && disk.list(directory).join() === names
    },
    restore: () => {
      if (substitute !== 'mount point') disk.unmount(directory)
      disk.mount(directory, volume)
    },
  }
}

export const unmountUnderNode: Step = (scene, random) => swapUnderNode(scene, random, 'mount point')

export const mountUnderNode: Step = (scene, random) =>
  swapUnderNode(scene, random, pickFrom(random, ['empty disk', 'copy'] as const))

async function swapUnderNode(scene: Scene, random: Random, substitute: Substitute): Promise<void> {
  const { hosts, cluster, load, world } = scene
  const id = pickServing(scene, random)
  if (id === undefined) return
  const directory = pickFrom(random, load.dataDirectories)
  const node = cluster.node(id)!
  world.note(`${directory} of node ${id} leads to: ${substitute}`)
  world.probes.hit(substitute === 'mount point' ? 'disk unmounted under a node' : 'disk mounted under a node')
  // A start on another disk would count as a replacement of the disk, so the operator stops the supervisor.
  hosts.repairs.set(id, () => void (substitute !== 'mount point' && hosts.stop(id, 'kill')))
  const swapped = swapMount(cluster.machine(id).disk, directory, substitute)
  const isBrief = random.below(3) === 0
  await scene.sleep(isBrief ? pickFrom(random, [50, 1_000]) * random.unit() : NOTICE_MS + 8_000 * random.unit())
  if (!isBrief) {
    const hasNoticed = !node.process.isAlive || node.offlineDirectories.includes(directory)
    world.judge('D10 SwappedDirectoryGoesOffline', hasNoticed, { id, directory, substitute })
  }
  await bringBack(scene, random, id, swapped)
}

export const startWithoutDisk: Step = async (scene, random) => {
  const { hosts, cluster, load, world } = scene
  const id = pickServing(scene, random)
  if (id === undefined) return
  const directory = pickFrom(random, load.dataDirectories)
  await hosts.stop(id, pickFrom(random, ['clean', 'kill', 'power'] as const))
  world.note(`node ${id} starts without ${directory}`)
  world.probes.hit('node started without a disk')
  hosts.repairs.set(id, () => {})
  const swapped = swapMount(cluster.machine(id).disk, directory, 'mount point')
  hosts.start(id)
  await scene.sleep(10_000 * random.unit())
  await bringBack(scene, random, id, swapped)
}

/** The operator restores the mount and restarts the node, in either order. */
async function bringBack(scene: Scene, random: Random, id: NodeId, swapped: SwappedMount): Promise<void> {
  const { hosts, world } = scene
  if (random.below(2) === 0) await stop(scene, id, pickFrom(random, ['clean', 'kill'] as const))
  world.judge('D10 ForeignDirectoryIsUntouched', isRespected(scene, id, swapped), { id, directory: swapped.directory })
  world.note(`node ${id} gets its disk back`)
  swapped.restore()
  await scene.sleep(NOTICE_MS * random.unit())
  await stop(scene, id, pickFrom(random, ['clean', 'kill', 'power'] as const))
  hosts.repairs.delete(id)
  hosts.start(id)
  await scene.until(() => hosts.isCurrent(id), 20_000 * random.unit())
}

/** A broker that is no controller starts with its other disk, and fetches the metadata log onto the mount point. */
function isRespected({ cluster, hosts, load }: Scene, id: NodeId, swapped: SwappedMount): boolean {
  const { directory, substitute } = swapped
  const { disk, settings } = cluster.machine(id)
  const startsWithoutDisk =
    substitute === 'mount point' && !settings!.layout.isController && load.dataDirectories.length > 1
  if (!startsWithoutDisk || directory !== hosts.metadataDirectory) return swapped.isUntouched()
  const metadataFiles = [METADATA_FOLDER, 'meta.properties', 'metadata-reserve', '.metadata-reserve.']
  return disk.list(directory).every((name) => metadataFiles.some((prefix) => name.startsWith(prefix)))
}

/** A controlled shutdown never completes if the node exits by itself in the meantime. */
async function stop(scene: Scene, id: NodeId, how: 'clean' | 'kill' | 'power'): Promise<void> {
  void scene.hosts.stop(id, how)
  await scene.until(() => scene.cluster.node(id) === null, Infinity)
}

function pickServing({ hosts }: Scene, random: Random): NodeId | undefined {
  return pickIfAny(
    random,
    hosts.running.filter((id) => hosts.isServing(id)),
  )
}
