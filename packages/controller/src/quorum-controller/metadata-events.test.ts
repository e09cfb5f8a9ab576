import { ApiKey } from '@kavka/protocol'
import { replicationUpkeepRecords } from '../metadata/replication-defaults/upkeep.ts'
import { TestCluster } from '../testing/test-cluster.ts'
import { causeOfRequest, metadataEvents } from './metadata-events.ts'
import type { ChangeCause } from './metadata-events.ts'

function linesOf(cluster: TestCluster, cause: ChangeCause, step: () => void): string[] {
  const before = cluster.image
  step()
  const events = metadataEvents(cluster.batches.at(-1)!, before, cause, (record) => cluster.recovery.verdictOf(record))
  return Array.from(events, ({ level, event, message }) => `${level} ${event}: ${message}`)
}

test('a fenced broker is the cause of its leader changes, ISR shrinks and offline partitions', () => {
  const cluster = new TestCluster().start(1, 2)
  cluster.createTopic('t', [[1, 2]])
  cluster.createTopic('single', [[1]])
  const lines = linesOf(cluster, { reason: 'session-timeout', description: 'it timed out' }, () => cluster.fence(1))
  const why = 'broker 1 was fenced because it timed out'
  expect(lines).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^warn broker-fenced: Broker 1 was fenced .* new leader: 1, .* offline: 1$/),
      `info leader-change: Leader of partition t-0 changed from 1 to 2: ${why}`,
      `warn isr-shrink: Shrinking ISR from 1,2 to 2 for partition t-0: ${why}`,
      expect.stringMatching(/^warn partition-offline: Partition single-0 is offline/),
    ]),
  )
})

test.each([
  [
    '1000',
    /^warn unclean-election: Unclean leader election for partition t-0: replica 1 .*end offset 100.* may be lost$/,
  ],
  ['1', /^info last-leader-elected: Replica 1 leads partition t-0 .* has all committed records/],
])('an election after a crash with flush.messages=%s says whether records may be lost', (flush, line) => {
  const cluster = new TestCluster().start(1, 2)
  cluster.createTopic('t', [[1]], { 'flush.messages': flush })
  cluster.fence(1)
  cluster.register(1, { previousBrokerEpoch: -1 })
  cluster.heartbeat(1)
  cluster.reportLog(1, 't')
  expect(linesOf(cluster, causeOfRequest(ApiKey.BrokerHeartbeat), () => cluster.recover())).toEqual([
    expect.stringMatching(line),
  ])
})

test('raising the default min ISR of an existing cluster is logged once', () => {
  const cluster = new TestCluster().start(1, 2, 3)
  const config = { ...cluster.settings.config, defaultReplicationFactor: 3 }
  const context = { image: cluster.image, settings: { ...cluster.settings, config, isMinIsrUnset: true } }
  const events = metadataEvents(replicationUpkeepRecords(context), cluster.image, causeOfRequest(-1), () => null)
  expect([...events]).toMatchObject([{ event: 'min-isr-raised', message: expect.stringContaining('from 1 to 2') }])
})
