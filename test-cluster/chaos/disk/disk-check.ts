import { basename, dirname, join } from 'node:path'
import { processDirectoryName } from '@kavka/kernel'
import { nodeOfBroker } from '../cluster/chaos-cluster.ts'
import type { ChaosNode } from '../cluster/chaos-cluster.ts'
import type { Rot } from '../nemeses/bit-flips.ts'
import { compareReplicas, scanReplica } from './replica-scan.ts'

export interface DiskCheckOptions {
  readonly topic: string
  /** High watermarks. */
  readonly ends: readonly number[]
  /** The injected bit flips. */
  readonly rot: readonly Rot[]
  replicasOf(key: string): readonly number[]
}

export interface DiskFindings {
  readonly problems: readonly string[]
  /** The number of injected bit flips that were never read. They are excluded from the comparison. */
  readonly unread: number
}

/** K-DISK: compares all replicas of a topic byte for byte after the nodes have stopped. */
export function checkDisks(
  nodes: readonly ChaosNode[],
  { topic, ends, rot, replicasOf }: DiskCheckOptions,
): DiskFindings {
  let unread = 0
  const problems = ends.flatMap((end, partition) => {
    const key = `${topic}-${partition}`
    const replicas = replicasOf(key)
      .toSorted((a, b) => a - b)
      .flatMap((brokerId) => {
        const node = nodes.find(({ nodeId }) => nodeId === nodeOfBroker(brokerId))
        if (node === undefined) return []
        const own = brokerId === node.nodeId ? '' : processDirectoryName(brokerId)
        const ofFolder = rot.filter(({ nodeId, file }) => nodeId === brokerId && dirname(file) === key)
        return scanReplica(
          brokerId,
          join(node.dataDirectory!, own, key),
          Map.groupBy(ofFolder, ({ file }) => basename(file)),
        )
      })
    for (const replica of replicas) unread += replica.unread
    const ofReplicas = replicas.flatMap(({ nodeId, problems: found }) =>
      found.map((problem) => `node ${nodeId}, ${key}: ${problem}`),
    )
    return [...ofReplicas, ...compareReplicas(key, replicas, end)]
  })
  return { problems, unread }
}
