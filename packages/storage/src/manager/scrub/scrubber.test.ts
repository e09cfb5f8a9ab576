import { silentLogger, sleep } from '@kavka/kernel'
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { DiskLog } from '../../log/disk-log.ts'
import type { ScrubPace } from '../../log/scrub/segment-scrub.ts'
import { LOG_DIR, LogFixture, PARTITION, TOPIC_ID } from '../../testing/log-fixture.ts'
import type { LogFixtureOptions } from '../../testing/log-fixture.ts'
import { backgroundLimits, ScrubThrottle } from './scrub-throttle.ts'

const EPOCH = 1 as LeaderEpoch
const MIB = 2 ** 20
const batch = (bytes = 3_000): Buffer =>
  buildBatch([{ key: Buffer.from('key'), value: Buffer.alloc(bytes, 'x'), timestamp: 1_700_000_500_000 }])
const BATCH_BYTES = batch().length
const pathOf = (offset: number, suffix = '.log'): string =>
  `/data/golden-0/${String(offset).padStart(20, '0')}${suffix}`

/** By default, a segment has four batches. */
async function written(count = 14, { config, manager }: LogFixtureOptions = {}, bytes?: number) {
  const fixture = new LogFixture({ config: { segmentBytes: 4 * BATCH_BYTES, ...config }, manager: { ...manager } })
  const log = await fixture.log()
  const batches = Array.from({ length: count }, () => batch(bytes))
  for (const one of batches) log.appendAsLeader(one, EPOCH, 'client')
  await fixture.settle()
  log.updateHighWatermark(log.logEndOffset)
  return { fixture, log, batches }
}

function scrubberOf({ manager, scheduler }: LogFixture, bytesPerSecond = 8 * MIB) {
  const settings = { isEnabled: true, intervalMs: 600_000, bytesPerSecond }
  const scrubber = manager.createScrubber({ scheduler, logger: silentLogger, settings: () => settings })
  scrubber.start()
  const status = () => scrubber.statuses[0]!
  const pass = async () => {
    scrubber.scrubNow(null)
    await scheduler.runUntil(() => status().state !== 'running')
    return status().pass!
  }
  return { scrubber, settings, status, pass }
}

async function finished<T>({ scheduler }: LogFixture, work: Promise<T>): Promise<T> {
  let isSettled = false
  void Promise.allSettled([work]).then(() => (isSettled = true))
  await scheduler.runUntil(() => isSettled)
  return work
}

function repair(fixture: LogFixture, log: DiskLog, replica: readonly Buffer[]) {
  const repairing = log.repair.replaceCorruptBatches(({ firstOffset }) => {
    const records = replica[firstOffset]
    return Promise.resolve(records === undefined ? { kind: 'none' } : { kind: 'batches', records })
  })
  return finished(fixture, repairing)
}

describe.each(['running', 'stopped'])('a fault while the broker is %s', (state) => {
  test.each<[string, (fs: LogFixture['fs']) => unknown]>([
    ['a changed byte', (fs) => fs.corrupt(pathOf(4), 5_000, Buffer.from('y'))],
    ['a changed byte in the active segment', (fs) => fs.corrupt(pathOf(12), 100, Buffer.from('y'))],
    ['a changed base offset', (fs) => fs.corrupt(pathOf(4), BATCH_BYTES + 7, Buffer.of(6))],
    ['a changed length', (fs) => fs.corrupt(pathOf(4), 8, Buffer.of(1))],
    ['an unreadable block', (fs) => fs.makeUnreadable(pathOf(4), 5_000)],
    ['an unreadable block in the active segment', (fs) => fs.makeUnreadable(pathOf(12), 5_000)],
    ['a file cut between batches', (fs) => fs.writeFile(pathOf(4), fs.peek(pathOf(4)).subarray(0, BATCH_BYTES))],
    ['a missing segment', (fs) => ['.log', '.index', '.timeindex'].map((end) => fs.removeFile(pathOf(4, end)))],
  ])('%s is found and repaired', async (_what, inject) => {
    const { fixture, batches } = await written()
    const { fs } = fixture
    if (state === 'stopped') await fixture.close()
    inject(fs)
    const log = await fixture.log()
    const { pass, status } = scrubberOf(fixture)
    if (log.awaitsRecovery) log.repair.skipUnreadable()
    expect((await pass()).corruptSegments).toBe(1)
    expect(await repair(fixture, log, batches)).toBe('repaired')
    expect([(await pass()).corruptSegments, log.corruption, status().state]).toEqual([0, null, 'idle'])
    const names = fs.list(log.directory).filter((name) => name.endsWith('.log'))
    const stored = Buffer.concat(names.map((name) => fs.readFile(`${log.directory}/${name}`)))
    expect(stored.equals(Buffer.concat(batches))).toBe(true)
  })
})

describe('read errors', () => {
  test.each([1, 2, 3])('%i transient errors are not corruption', async (times) => {
    const { fixture, log } = await written()
    fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: '.log', times })
    const { pass, status } = scrubberOf(fixture)
    await pass()
    expect([log.corruption, status().state]).toEqual([null, 'idle'])
  })

  test('a disk that fails every read goes offline, and its pass does not count', async () => {
    const { fixture, log } = await written()
    fixture.fs.inject({ operation: 'read', code: 'EIO' })
    const { pass, status } = scrubberOf(fixture)
    await pass()
    await fixture.scheduler.advance(1_000)
    expect([log.corruption, status().state, status().hasFullPass]).toEqual([null, 'offline', false])
  })

  test('without another replica, only an operator skips the batches in the block, and the file is kept', async () => {
    const { fixture, log } = await written()
    const original = fixture.fs.peek(pathOf(4))
    const heal = fixture.fs.makeUnreadable(pathOf(4), 5_000)
    expect((await scrubberOf(fixture).pass()).findings[0]).toContain('cannot read the block at byte 4096')
    expect([await repair(fixture, log, []), await repair(fixture, log, [])]).toEqual(['postponed', 'postponed'])
    expect(log.repair.skipUnreadable()).toBe(true)
    expect(await repair(fixture, log, [])).toBe('repaired')
    expect(log.repair.lostRanges).toEqual([{ firstOffset: 5, endOffset: 7 }])
    heal()
    const aside = `${LOG_DIR}/${fixture.fs.list(LOG_DIR).find((name) => name.endsWith('-aside'))}`
    expect(fixture.fs.readFile(`${aside}/00000000000000000004.log`).equals(original)).toBe(true)
  })

  test('nothing is lost if the block is readable again during the repair', async () => {
    const { fixture, log } = await written()
    const heal = fixture.fs.makeUnreadable(pathOf(4), 5_000)
    await scrubberOf(fixture).pass()
    expect(await repair(fixture, log, [])).toBe('postponed')
    heal()
    expect(await repair(fixture, log, [])).toBe('repaired')
    expect(log.repair.lostRanges).toEqual([])
  })

  test('recovery does not overwrite a block that is unreadable for a moment', async () => {
    const { fixture, batches } = await written(4)
    fixture.kill()
    const heal = fixture.fs.makeUnreadable(pathOf(0), 5_000)
    await fixture.log()
    heal()
    expect(fixture.fs.readFile(pathOf(0)).equals(Buffer.concat(batches))).toBe(true)
  })

  test('the log cleaner reports an unreadable block as corruption', async () => {
    const { fixture, log } = await written(14, { config: { cleanupPolicy: ['compact'] } })
    fixture.fs.makeUnreadable(pathOf(4), 5_000)
    await fixture.scheduler.advance(100_000)
    expect([log.corruption?.path, fixture.manager.directories[0]!.state]).toEqual([pathOf(4), 'online'])
  })
})

test.each<[string, (fixture: LogFixture, log: DiskLog) => unknown]>([
  [
    'retention',
    (fixture, log) => {
      log.reconfigure({ ...log.config, retentionBytes: 1 })
      fixture.applyRetention()
      expect(log.logStartOffset).toBe(12)
    },
  ],
  [
    'compaction',
    async (fixture, log) => {
      log.reconfigure({ ...log.config, cleanupPolicy: ['compact'] })
      await fixture.scheduler.runUntil(() => log.sizeBytes < 4 * BATCH_BYTES)
    },
  ],
  [
    'truncation',
    async (fixture, log) => {
      log.truncateTo(1 as Offset)
      for (let count = 0; count < 20; count++) log.appendAsLeader(batch(1_234), EPOCH, 'client')
      await fixture.settle()
    },
  ],
  ['re-replication', (_fixture, log) => log.truncateFullyAndStartAt(0 as Offset, 'repair')],
  [
    'disk move',
    async (fixture, log) => {
      await finished(fixture, fixture.manager.moves.request(PARTITION, '/other'))
      await fixture.scheduler.runUntil(() => log.directory.startsWith('/other'))
      expect(log.directory).toBe('/other/golden-0')
    },
  ],
  ['deletion', (fixture) => fixture.manager.delete(PARTITION, 'purge')],
])('a %s during any disk operation is not corruption', async (_what, change) => {
  // Each of the four segments takes two operations.
  for (let at = 0; at < 8; at++) {
    const { fixture, log } = await written(14, { manager: { logDirs: ['/data', '/other'] } })
    let count = 0
    const pace: ScrubPace = {
      isStopped: false,
      async run(_bytes, operation) {
        if (count++ === at) await change(fixture, log)
        return operation()
      },
    }
    for await (const { corruption } of log.scrub(0, pace)) expect(corruption).toBeNull()
    expect(count).toBeGreaterThan(at)
    expect(fixture.manager.directories.map(({ state }) => state)).toEqual(['online', 'online'])
  }
})

test('the tail cache does not hide corruption from a read that checks the files', async () => {
  const { fixture, log } = await written()
  fixture.fs.corrupt(pathOf(12), 100, Buffer.from('y'))
  const range = { startOffset: 12 as Offset, endOffsetMax: log.logEndOffset, bytesMax: MIB }
  expect(await log.read({ ...range, minimum: 'none', source: 'files' })).toMatchObject({ kind: 'failed' })
})

test('a pass resumes after a crash, and its age survives a restart', async () => {
  const { fixture } = await written(40)
  scrubberOf(fixture, 64 * 1024)
  await fixture.scheduler.advance(100_000)
  fixture.crash()
  await fixture.log()
  const { status } = scrubberOf(fixture)
  await fixture.scheduler.runUntil(() => status().hasFullPass)
  expect(status()).toMatchObject({ ageMs: 0, readBytesTotal: 24 * BATCH_BYTES })
  await fixture.close()
  await fixture.scheduler.advance(50_000)
  await fixture.log()
  expect(Math.round(scrubberOf(fixture).status().ageMs / 1_000)).toBe(50)
})

test('passes follow the interval and the switch, also with a corrupt checkpoint', async () => {
  const { fixture, log } = await written()
  fixture.fs.writeFile('/data/scrub-checkpoint', '0\n{"next":{"partition":"z"}}\n1\n')
  const { status, settings, pass } = scrubberOf(fixture)
  await fixture.scheduler.advance(620_000)
  expect(status().readBytesTotal).toBe(2 * log.sizeBytes)
  settings.isEnabled = false
  await fixture.scheduler.advance(620_000)
  await pass()
  expect(status()).toMatchObject({ state: 'disabled', readBytesTotal: 3 * log.sizeBytes })
})

describe('the share of the disk', () => {
  test('batches that span several reads are read once, at the configured rate', async () => {
    const { fixture, log } = await written(4, { config: { segmentBytes: 8 * MIB } }, 1_000_000)
    const startedMs = fixture.scheduler.monotonicMs()
    expect(await scrubberOf(fixture, MIB).pass()).toMatchObject({ readBytes: log.sizeBytes, corruptSegments: 0 })
    expect(Math.round((fixture.scheduler.monotonicMs() - startedMs) / 100)).toBe(45)
  })

  test('small partitions take 16 operations per second', async () => {
    const { fixture } = await written(0)
    for (let partition = 1; partition <= 200; partition++) {
      const created = fixture.manager.getOrCreate({ ...PARTITION, partition }, TOPIC_ID, fixture.config)
      if (created.ok) created.value.appendAsLeader(batch(), EPOCH, 'client')
    }
    const { status } = scrubberOf(fixture)
    await fixture.scheduler.advance(20_000)
    expect(status().readBytesTotal).toBe(80 * BATCH_BYTES)
  })

  test('a slow disk is used for a tenth of the time', async () => {
    const fixture = new LogFixture()
    const { scheduler } = fixture
    const throttle = new ScrubThrottle(scheduler, () => backgroundLimits(8 * MIB))
    const startedMs = scheduler.monotonicMs()
    await finished(
      fixture,
      throttle.run(1, () => sleep(scheduler, 200)),
    )
    expect(scheduler.monotonicMs() - startedMs).toBe(2_000)
  })
})
