/** A follower truncates uncommitted records and appends others while compaction copies the affected segment. */
import { buildBatch, recordsOf } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const BATCHES = 16

function append(log: DiskLog, value: string): void {
  const records = [
    { timestamp: 1, key: Buffer.from(`${log.logEndOffset}`), value: Buffer.from(value.padEnd(250, '.')) },
  ]
  expect(log.appendAsLeader(buildBatch(records), EPOCH, 'client').kind).toBe('appended')
}

async function valuesOf(log: DiskLog): Promise<string[]> {
  const values: string[] = []
  for (let at = log.logStartOffset; at < log.logEndOffset;) {
    const read = await log.read({
      startOffset: at,
      endOffsetMax: log.logEndOffset,
      bytesMax: 1,
      minimum: 'at-least-one-batch',
    })
    if (read.kind !== 'read') throw new Error(read.kind)
    for (const bytes of read.records) {
      const records = recordsOf(bytes, 0)
      if (records.ok) values.push(...records.value.map(({ value }) => String(value).replaceAll('.', '')))
    }
    at = read.nextOffset
  }
  return values
}

test.each([13, 14])(
  'records appended after a truncation to offset %i survive a concurrent compaction',
  async (cutAt) => {
    const fixture = new LogFixture({
      config: { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0, segmentBytes: 1_000, fileDeleteDelayMs: 5 },
      manager: { recoveryPointCheckpointIntervalMs: 10, tailCacheBytesMax: 0 },
    })
    const log = await fixture.log()
    for (let batch = 0; batch < BATCHES; batch++) append(log, 'old')
    await fixture.settle()
    log.updateHighWatermark(13 as Offset)
    void fixture.manager.cleaner.clean()
    while (!fixture.fs.list(`${LOG_DIR}/golden-0`).some((name) => name.endsWith('12.log.cleaned')))
      await fixture.scheduler.advance(1)

    log.truncateTo(cutAt as Offset)
    for (let batch = cutAt; batch < BATCHES + 4; batch++) append(log, 'new')
    await fixture.scheduler.advance(100)
    expect(fixture.manager.directories[0]!.state).toBe('online')
    expect(await valuesOf(log)).toEqual(Array.from({ length: BATCHES + 4 }, (_, at) => (at < cutAt ? 'old' : 'new')))
    await fixture.close()
  },
)

test.each([
  ['cleanup.policy drops compact', { cleanupPolicy: ['delete'] as const, retentionMs: -1 }],
  ['min.compaction.lag.ms rises', { minCompactionLagMs: Number.MAX_SAFE_INTEGER }],
])('a running compaction removes nothing once %s', async (_, change) => {
  const compacted = { cleanupPolicy: ['compact'] as const, minCleanableDirtyRatio: 0, segmentBytes: 1_000 }
  const fixture = new LogFixture({
    config: compacted,
    manager: { recoveryPointCheckpointIntervalMs: 10, tailCacheBytesMax: 0 },
  })
  const log = await fixture.log()
  const records = [{ timestamp: 1, key: Buffer.from('same'), value: Buffer.alloc(250, '.') }]
  for (let batch = 0; batch < BATCHES; batch++) log.appendAsLeader(buildBatch(records), EPOCH, 'client')
  await fixture.settle()
  log.updateHighWatermark(BATCHES as Offset)
  void fixture.manager.cleaner.clean()
  while (!fixture.fs.list(`${LOG_DIR}/golden-0`).some((name) => name.endsWith('.log.cleaned')))
    await fixture.scheduler.advance(1)

  log.reconfigure({ ...fixture.config, ...change })
  await fixture.scheduler.advance(100)
  expect(await valuesOf(log)).toHaveLength(BATCHES)
  await fixture.close()
})
