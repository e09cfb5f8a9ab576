/**
 * An unclean election truncates a replica below its compacted range. Records are then missing from the remaining log,
 * even if the compaction never finished.
 */
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { dieAfter } from '../../testing/dying-process.ts'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const EPOCH = 0 as LeaderEpoch
const BATCHES = 16

/** Kills the process after a compaction has swapped in its first segments. */
async function killedWhileCleaning(): Promise<LogFixture> {
  const fixture = new LogFixture({
    config: { cleanupPolicy: ['compact'], minCleanableDirtyRatio: 0, segmentBytes: 1_000, fileDeleteDelayMs: 5 },
    manager: { recoveryPointCheckpointIntervalMs: 10 },
  })
  await fixture.open()
  const log = await fixture.log()
  for (let batch = 0; batch < BATCHES; batch++) {
    const records = ['a', 'b', `${batch}`].map((key) => ({
      timestamp: batch,
      key: Buffer.from(key),
      value: Buffer.alloc(80, batch),
    }))
    log.appendAsLeader(buildBatch(records), EPOCH, 'client')
  }
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  await fixture.scheduler.advance(20)
  const { sizeBytes } = log
  void fixture.manager.cleaner.clean()
  while (log.sizeBytes === sizeBytes) await fixture.scheduler.advance(1)
  expect(fixture.fs.exists(`${LOG_DIR}/cleaner-offset-checkpoint`)).toBe(false)
  fixture.kill()
  return fixture
}

async function reopened(fixture: LogFixture): Promise<DiskLog> {
  await fixture.open()
  return fixture.log()
}

test('truncation into the compacted range empties the log for re-replication', async () => {
  const fixture = await killedWhileCleaning()
  const log = await reopened(fixture)
  expect([log.corruption, log.logEndOffset]).toEqual([null, BATCHES * 3])
  log.truncateTo(20 as Offset)
  expect([log.logStartOffset, log.logEndOffset, log.sizeBytes]).toEqual([0, 0, 0])
  await fixture.close()
  expect((await reopened(fixture)).corruption).toBeNull()
  await fixture.close()
})

test('a log that was only partly emptied is marked as corrupt', async () => {
  const found = new Set<string>()
  for (let operations = 0; !found.has('empty, intact'); operations += 4) {
    const fixture = await killedWhileCleaning()
    const before = await reopened(fixture)
    const { replacedEndOffset } = before.cleaner
    const revive = dieAfter(fixture.fs, operations)
    before.truncateTo(20 as Offset)
    fixture.kill()
    revive()
    const { logEndOffset, sizeBytes, corruption } = await reopened(fixture)
    const state = logEndOffset >= replacedEndOffset ? 'whole' : sizeBytes > 0 ? 'part' : 'empty'
    found.add(`${state}, ${corruption === null ? 'intact' : 'corrupt'}`)
    await fixture.close()
  }
  // A log that is empty but still marked as corrupt is re-replicated too.
  expect([...found]).toEqual(['whole, intact', 'part, corrupt', 'empty, corrupt', 'empty, intact'])
})

test('a rewind that is repeated after a crash finishes emptying the log', async () => {
  for (let operations = 0, isComplete = false; !isComplete; operations += 4) {
    const fixture = await killedWhileCleaning()
    const before = await reopened(fixture)
    const revive = dieAfter(fixture.fs, operations)
    before.truncateTo(40 as Offset, 'link-rewind')
    fixture.kill()
    revive()
    const log = await reopened(fixture)
    isComplete = log.sizeBytes === 0 && log.corruption === null
    log.truncateTo(40 as Offset, 'link-rewind')
    expect([log.sizeBytes, log.corruption]).toEqual([0, null])
    await fixture.close()
  }
})
