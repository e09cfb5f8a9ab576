import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { logManagerDefaults } from '../../manager/log-manager-options.ts'
import { dieAfter } from '../../testing/dying-process.ts'
import { LOG_DIR, LogFixture } from '../../testing/log-fixture.ts'
import type { DiskLog } from '../disk-log.ts'

const DIRECTORY = `${LOG_DIR}/golden-0`
const LIST = `${DIRECTORY}/segment-checkpoint`

class CompactedLog {
  isCleaning = false
  readonly fixture: LogFixture
  log!: DiskLog

  constructor(segmentBytes = 600) {
    const cleaner = () => ({
      ...logManagerDefaults.cleaner(),
      isEnabled: this.isCleaning,
      backoffMs: 50,
      dedupeBufferBytes: 4_096,
      ioBufferBytes: 4_096,
    })
    this.fixture = new LogFixture({
      config: { cleanupPolicy: ['compact'], segmentBytes, flushMessages: 1, minCleanableDirtyRatio: 0 },
      manager: { recoveryPointCheckpointIntervalMs: 1_000, highWatermarkCheckpointIntervalMs: 1_000, cleaner },
    })
  }

  /** Most records replace each other. */
  async write(count: number): Promise<this> {
    this.log = await this.fixture.log()
    for (let index = 0; index < count; index++) {
      const key = Buffer.from(index % 4 === 0 ? `${this.log.logEndOffset}` : 'same')
      const batch = buildBatch([{ timestamp: this.fixture.scheduler.wallMs(), key, value: Buffer.alloc(100) }])
      this.log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
    }
    await this.fixture.settle()
    this.log.updateHighWatermark(this.log.logEndOffset)
    await this.fixture.scheduler.advance(2_100)
    return this
  }

  /** The second pass merges the segments that the first one has shrunk. */
  async compact(passes = 2): Promise<void> {
    this.isCleaning = true
    for (let pass = 0; pass < passes; pass++) await this.write(3)
    this.isCleaning = false
  }

  get stems(): string[] {
    return this.fixture.fs.list(DIRECTORY).flatMap((name) => (name.endsWith('.log') ? name.slice(0, -4) : []))
  }

  /** Returns the base offset of the segment. */
  remove(index: number): number {
    const { fs } = this.fixture
    const stem = this.stems.at(index)!
    for (const name of fs.list(DIRECTORY)) if (name.startsWith(stem)) fs.removeFile(`${DIRECTORY}/${name}`)
    return Number(stem)
  }

  async corruption(): Promise<DiskLog['corruption']> {
    return (await this.fixture.log()).corruption
  }
}

describe.each(['before', 'after'])('%s the first compaction', (when) => {
  test.each([
    ['first', 0, 'closed'],
    ['second', 1, 'closed'],
    ['second', 1, 'crashed'],
    ['last sealed', -2, 'crashed'],
    ['last', -1, 'closed'],
    ['last', -1, 'crashed'],
  ])('the loss of the %s segment (%i) is noticed if the log has %s', async (_, index, end) => {
    const story = await new CompactedLog().write(30)
    if (when === 'after') await story.compact()
    // The journal would restore the latest records.
    await story.fixture.close()
    await story.fixture.log()
    if (end === 'closed') await story.fixture.close()
    else story.fixture.crash()
    const offset = story.remove(index)
    expect(await story.corruption()).toMatchObject({ offset })
    // The evidence survives a restart before the repair.
    await story.fixture.close()
    expect(await story.corruption()).toMatchObject({ offset })
  })
})

test('an idle log from an earlier release gets its list without a clean shutdown', async () => {
  const story = await new CompactedLog().write(30)
  await story.fixture.close()
  story.fixture.fs.removeFile(LIST)
  await story.write(0)
  story.fixture.crash()
  const offset = story.remove(3)
  expect(await story.corruption()).toMatchObject({ offset })
})

test('the cleaner reports a segment that disappears while the broker runs, and the disk stays online', async () => {
  const story = await new CompactedLog().write(30)
  const offset = story.remove(3)
  await story.compact(1)
  expect([story.log.corruption?.offset, story.fixture.manager.directories[0]!.state]).toEqual([offset, 'online'])
})

describe('no segment is reported as missing', () => {
  test('if an earlier release has compacted the log and left the list stale', async () => {
    const story = await new CompactedLog().write(30)
    const [list, stems] = [story.fixture.fs.peek(LIST), story.stems]
    await story.compact()
    await story.fixture.close()
    expect(story.stems).not.toEqual(expect.arrayContaining(stems))
    story.fixture.fs.writeFile(LIST, list)
    expect(await story.corruption()).toBeNull()
    const offset = Number(story.stems[1])
    await story.fixture.close()
    story.remove(1)
    expect(await story.corruption()).toMatchObject({ offset })
  })

  test('if the operator has copied in the segments of a replica that rolled at other offsets', async () => {
    const [own, other] = [await new CompactedLog().write(36), await new CompactedLog(900).write(30)]
    await other.compact()
    await Promise.all([own.fixture.close(), other.fixture.close()])
    while (own.stems.length > 0) own.remove(0)
    for (const stem of other.stems)
      own.fixture.fs.writeFile(`${DIRECTORY}/${stem}.log`, other.fixture.fs.peek(`${DIRECTORY}/${stem}.log`))
    expect([await own.corruption(), own.stems]).toEqual([null, other.stems])
  })

  test('after a crash at any step of a swap that merges segments', async () => {
    for (let operations = 0, hasDied = true; hasDied; operations += 5) {
      const story = await new CompactedLog().write(12)
      await story.compact(1)
      await story.write(3)
      const revive = dieAfter(story.fixture.fs, operations)
      story.isCleaning = true
      await story.fixture.scheduler.advance(500)
      story.isCleaning = false
      story.fixture.crash(story.fixture.random)
      hasDied = revive()
      expect(await story.corruption()).toBeNull()
    }
  })
})
