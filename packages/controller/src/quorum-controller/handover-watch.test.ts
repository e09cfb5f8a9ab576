import { silentLogger } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { TestCluster } from '../testing/test-cluster.ts'
import { HandoverWatch } from './handover-watch.ts'

test('the handover of a stopping leader times out 5 s after the last progress of its followers', async () => {
  const cluster = new TestCluster()
  cluster.confirmsHandovers = false
  for (const id of [1, 2, 3]) cluster.start(id)
  cluster.createTopic('t', [[1, 2, 3]])
  cluster.heartbeat(1, { shutDown: true })
  const scheduler = new VirtualScheduler()
  const watch = new HandoverWatch({
    scheduler,
    log: silentLogger,
    committedImage: () => cluster.image,
    run: (operation) => void cluster.apply(operation.decide(cluster.context)),
  })
  let seconds = 0
  for (; seconds < 60 && cluster.partition('t').leader === 1; seconds++) {
    watch.heartbeat({ brokerId: 1, handoverBacklog: Math.max(1, 21 - seconds) })
    await scheduler.advance(1_000)
  }
  expect([seconds, cluster.partition('t').leader]).toEqual([25, 2])
})
