/** A running `TestCluster` with one partition, whose syncs take 1 ms and whose leaders repair their logs. */
import type { NodeId } from '@kavka/protocol'
import type { LogManager } from '@kavka/storage'
import { topicDefaults, VirtualScheduler } from '@kavka/testkit'
import { TestCluster } from './simulation/test-cluster.ts'
import type { TestClusterOptions } from './simulation/test-cluster.ts'

export async function storageCluster(options: Pick<TestClusterOptions, 'brokers' | 'config' | 'manager'>) {
  const scheduler = new VirtualScheduler()
  const config = { ...topicDefaults, minInsyncReplicas: 1, ...options.config }
  const cluster = await TestCluster.open({ ...options, config, syncDelayMs: 1, repairsLogs: true }, { scheduler })
  const { controller, brokers, streams } = cluster
  const publish = async (ms = 50): Promise<void> => {
    cluster.publish()
    await scheduler.advance(ms)
  }
  await publish()
  /** Simulates a power failure and reopens the logs. The broker is unusable afterwards. */
  const reopenLogs = async (id: NodeId): Promise<LogManager> => {
    const broker = cluster.broker(id)
    broker.crash()
    const reopening = broker.disk.openLogs({ id, logConfig: config, manager: options.manager }, scheduler)
    await scheduler.advance(10)
    return reopening
  }
  return { scheduler, controller, brokers, disks: brokers.map(({ disk }) => disk), publish, streams, reopenLogs }
}
