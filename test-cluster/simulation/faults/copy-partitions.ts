/** An operator replaces the partition directories of a stopped node with copies from their leaders. */
import { dirname } from 'node:path/posix'
import type { NodeId } from '@kavka/protocol'
import type { MemoryFileSystem } from '@kavka/testkit'
import type { Cluster } from '../cluster.ts'

interface Place {
  readonly disk: MemoryFileSystem
  readonly directory: string
}

export function replaceDirectory(source: Place, { disk, directory }: Place): void {
  disk.removeDirectory(directory)
  disk.makeDirectory(directory)
  for (const name of source.disk.list(source.directory)) {
    const file = disk.open(`${directory}/${name}`, 'create')
    file.writevSync([source.disk.peek(`${source.directory}/${name}`)], 0)
    file.syncSync()
    file.close()
  }
  disk.syncDirectory(directory)
  disk.syncDirectory(dirname(directory))
}

/** Returns the content of each copied segment, by path. */
export function copyPartitions(cluster: Cluster, id: NodeId): Map<string, Buffer> {
  const { disk } = cluster.machine(id)
  const segments = new Map<string, Buffer>()
  for (const { name: topic, partitions } of cluster.image.topics.byId.values()) {
    for (const { partition, leader, replicas } of partitions) {
      if (leader === null || !replicas.includes(id)) continue
      const log = cluster.node(leader)?.logs?.replica({ topic, partition })?.log
      // The log start offset is stored outside the partition directory.
      if (log === undefined || log.logStartOffset > 0 || log.corruption !== null) continue
      const source = cluster.machine(leader).disk
      if (!disk.exists(log.directory) || !source.exists(log.directory)) continue
      replaceDirectory({ disk: source, directory: log.directory }, { disk, directory: log.directory })
      for (const path of source.list(log.directory).map((name) => `${log.directory}/${name}`))
        if (path.endsWith('.log')) segments.set(path, source.peek(path))
    }
  }
  return segments
}

/** S16, as soon as the node has opened its logs. Recovery may have shortened a segment, but has changed no byte. */
export function judgeCopiesWhenOpen(cluster: Cluster, id: NodeId, segments: ReadonlyMap<string, Buffer>): void {
  const { world } = cluster
  const { disk, node } = cluster.machine(id)
  if (node === null) return
  if (node.logs === null) return void world.scheduler.after(1, () => judgeCopiesWhenOpen(cluster, id, segments))
  for (const [path, copied] of segments) {
    const content = disk.exists(path) ? disk.peek(path) : copied
    const sizeBytes = Math.min(content.length, copied.length)
    world.judge('S16 ReplayOnlyFillsGaps', content.compare(copied, 0, sizeBytes, 0, sizeBytes) === 0, {
      node: id,
      path,
    })
  }
}
