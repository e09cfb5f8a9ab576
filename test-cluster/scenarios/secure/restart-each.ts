import { eventually } from '../../support/process/eventually.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { allInSync } from '../../support/load/in-sync.ts'
import type { WriteLoad } from '../../support/load/write-load.ts'

/** Does a rolling restart under load, and logs the longest pause of the writes for each node. */
export async function restartEach(
  cluster: ProcessCluster,
  load: WriteLoad,
  topic: string,
  log: (line: string) => void,
): Promise<void> {
  for (const node of cluster.nodes) {
    await allInSync(load, topic)
    const startedMs = performance.now()
    await node.signal('SIGTERM')
    node.launch()
    await node.serving()
    const servingMs = performance.now()
    await eventually(
      () => {
        load.assertAlive()
        return load.allWroteSince(servingMs)
      },
      { what: `writes continue after node ${node.nodeId} was restarted` },
    )
    log(
      `node ${node.nodeId} restarted: longest gap ${load.longestGapMs(startedMs, performance.now()).toFixed(0)} ms, ${load.acknowledgedCount()} batches acknowledged`,
    )
  }
  await allInSync(load, topic)
}
