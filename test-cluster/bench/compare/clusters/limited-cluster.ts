import { mkdirSync } from 'node:fs'
import { LimitedDisk } from '../disk/limited-disk.ts'
import type { ComparedCluster } from './compared-cluster.ts'

/** Moves each node's data directory to its own limited disk. The nodes must not be running yet. */
export async function withLimitedDisks(cluster: ComparedCluster): Promise<ComparedCluster> {
  const disks = new Map<number, LimitedDisk>()
  const dispose = async (): Promise<void> => {
    await Promise.all(cluster.nodeIds.map((nodeId) => cluster.end(nodeId, 'SIGKILL')))
    for (const disk of disks.values()) disk.dispose()
    await cluster.dispose()
  }
  try {
    for (const nodeId of cluster.nodeIds) {
      mkdirSync(cluster.dataDirectory(nodeId), { recursive: true })
      disks.set(nodeId, new LimitedDisk(cluster.dataDirectory(nodeId)))
    }
  } catch (error) {
    await dispose()
    throw error
  }
  return {
    ...cluster,
    launch(nodeId) {
      cluster.launch(nodeId)
      disks.get(nodeId)!.addProcess(cluster.pid(nodeId))
    },
    diskWrites() {
      const all = [...disks.values()].map((disk) => disk.writes())
      return {
        operations: all.reduce((sum, { operations }) => sum + operations, 0) / all.length,
        bytes: all.reduce((sum, { bytes }) => sum + bytes, 0) / all.length,
      }
    },
    setDisksLimited(isLimited) {
      for (const disk of disks.values()) disk.setLimited(isLimited)
    },
    dispose,
  }
}
