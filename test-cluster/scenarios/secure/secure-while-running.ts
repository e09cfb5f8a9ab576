import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { administratorSecurityOf, secureCluster } from '../../support/process/secure-cluster.ts'
import { restartEach } from './restart-each.ts'
import type { Verdict } from '../../support/load/verdict.ts'
import { WriteLoad } from '../../support/load/write-load.ts'

export interface ClosingReport {
  /** The results for the plaintext client and the authenticated client. */
  readonly verdicts: readonly Verdict[]
  /** The number of writes rejected because too few replicas were in sync. */
  readonly refused: number
  /** True if unauthenticated clients can still connect. */
  readonly isOpen: boolean
}

/** Secures a cluster node by node under write load, following docs/operate/security.md. */
export async function secureWhileRunning(log: (line: string) => void = () => {}): Promise<ClosingReport> {
  const cluster = await ProcessCluster.create()
  try {
    await cluster.startAll()
    const before = await WriteLoad.start({ bootstrap: cluster.bootstrap, topic: 'before', partitions: 3 })
    secureCluster(cluster, '--transition')
    await restartEach(cluster, before, 'before', log)
    const after = await WriteLoad.start({
      bootstrap: cluster.bootstrap,
      topic: 'after',
      partitions: 3,
      security: administratorSecurityOf(cluster),
    })
    const verdicts = [await verdictOf(before)]
    secureCluster(cluster)
    await restartEach(cluster, after, 'after', log)
    const isOpen = await before.client.metadata([]).then(
      () => true,
      () => false,
    )
    verdicts.push(await verdictOf(after))
    return { verdicts, refused: refusedBy(before) + refusedBy(after), isOpen }
  } catch (error) {
    throw new Error(
      `${String(error)}\n${cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`).join('\n')}`,
      { cause: error },
    )
  } finally {
    await cluster.dispose()
  }
}

async function verdictOf(load: WriteLoad): Promise<Verdict> {
  await load.stop()
  return load.verify()
}

function refusedBy(load: WriteLoad): number {
  return load.errorCount('NOT_ENOUGH_REPLICAS') + load.errorCount('NOT_ENOUGH_REPLICAS_AFTER_APPEND')
}
