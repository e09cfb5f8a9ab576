import { resultOf, runChaos } from '@kavka/chaos'
import type * as chaos from '@kavka/chaos'
import type { ManagedCluster } from './cluster/managed-cluster.ts'
import { checkDisks } from './disk/disk-check.ts'
import type { Rot } from './nemeses/bit-flips.ts'
import type { Fault, Nemesis } from './nemeses/nemesis.ts'
import { OperatedTopics } from './operator/operated-topics.ts'

const RECOVERY_MS_MAX = 60_000

/** Plugs the nemeses and checks that need the nodes' hosts and disks into a chaos run. */
export function runManaged(
  options: Omit<chaos.ChaosOptions, 'nemeses'> & { readonly nemeses: readonly Nemesis[] },
  cluster: ManagedCluster,
): Promise<chaos.ChaosResult> {
  const { topic, log } = options
  const topics = new OperatedTopics(cluster)
  const faults: Fault[] = []
  const nemeses = options.nemeses.map((nemesis): chaos.Nemesis => ({
    ...nemesis,
    async strike(stage) {
      faults.push(await nemesis.strike({ ...stage, cluster, topics }))
      return faults.at(-1)!
    },
  }))
  const audit: chaos.ChaosOptions['audit'] = async (view, ends) => {
    await topics.verifyAll()
    log(`${await cluster.readCacheBytes()} bytes served from the read cache since the nodes last started`)
    await Promise.all(cluster.nodes.filter(({ isRunning }) => isRunning).map((node) => node.terminate()))
    const rot: Rot[] = faults.flatMap((fault) => fault.rot ?? [])
    const { problems, unread } = checkDisks(cluster.nodes, {
      topic,
      ends,
      rot,
      replicasOf: (key) => view.replicas(key),
    })
    if (unread > 0) log(`${unread} injected bit flips were never read and are still on disk`)
    return [
      ...(cluster.operated === undefined ? [] : [resultOf('K-OPERATOR', topics.violations)]),
      resultOf('K-DISK', problems),
    ]
  }
  return runChaos({ recoveryMsMax: RECOVERY_MS_MAX, ...options, nemeses, audit }, cluster)
}
