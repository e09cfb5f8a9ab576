import { LagHistory } from '@kavka/operations'
import type { PartitionMeasurement } from '@kavka/operations'
import type { LeaderPosition } from '@kavka/protocol'
import { groupReport } from './group-report.ts'

function partitionOf(topic: string, partition: number, position: Partial<LeaderPosition> | null): PartitionMeasurement {
  const ends = { highWatermark: 5, lastStableOffset: 5, logStartOffset: 0 }
  const usual = {
    ...ends,
    nextRecordOffset: null,
    records: null,
    transactionAgeMs: null,
    timestampMs: 0,
    inFlight: null,
  }
  return {
    topic,
    partition,
    offset: 0,
    isCommitted: true,
    commitMs: 0,
    completed: 0,
    isSubscribed: true,
    hasLeader: true,
    position: position && { ...usual, ...position },
    readers: [],
    throttledClientId: null,
  }
}

function groupOf(...partitions: PartitionMeasurement[]) {
  const measurement = { id: 'g', nowMs: 60_000, memberCount: 1, acceptsCommits: true, rebalances: [], partitions }
  const evidence = new LagHistory().observe(measurement, 4)
  return { ...evidence, type: 'classic', state: 'Stable', rebalances: [], transactionalIds: new Map([[7, 'payer']]) }
}

const everything = { isVisible: () => true, mayDescribeTransaction: () => true }

test('a total is unknown if the leader of one of its partitions does not report', () => {
  const group = groupOf(partitionOf('a', 0, null), partitionOf('a', 1, {}), partitionOf('b', 0, { highWatermark: 7 }))
  expect(groupReport(group, everything)).toMatchObject({ lag: null, topics: [{ lag: null }, { lag: 7 }] })
  expect(groupReport(group, { ...everything, isVisible: (topic) => topic === 'b' })).toMatchObject({ lag: 7 })
})

test('a transactional ID is shown only to a principal that may describe it', () => {
  const group = groupOf(partitionOf('a', 0, { lastStableOffset: 0, nextRecordOffset: 0, transactionProducerId: 7 }))
  expect(groupReport(group, everything).diagnosis).toMatchObject({
    cause: 'open-transaction',
    transactionalId: 'payer',
  })
  const { diagnosis } = groupReport(group, { ...everything, mayDescribeTransaction: () => false })
  expect([diagnosis?.cause, JSON.stringify(diagnosis).includes('payer')]).toEqual(['open-transaction', false])
})
