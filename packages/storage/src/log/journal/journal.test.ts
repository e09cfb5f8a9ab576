import type { LeaderEpoch, Offset, Uuid } from '@kavka/protocol'
import { JournalFixture } from '../../testing/journal-fixture.ts'
import { LOG_DIR, PARTITION, TOPIC_ID } from '../../testing/log-fixture.ts'

const OTHER_ID = 'BTOGa5nsaf_-4MrZemRzFA' as Uuid
const START = ['first', 'second']

describe('syncs', () => {
  test('200 logs share one sync, and their records survive a power failure', async () => {
    const fixture = await JournalFixture.start({ partitions: 200, journal: { fileBytes: 256 * 1024 } })
    const syncs = fixture.countSyncs('')
    await fixture.writeAll('shared')
    expect(syncs()).toBe(1)
    await fixture.cutPower()
    for (const partition of fixture.partitions) expect(fixture.logOf(partition).logEndOffset).toBe(3)
    expect(fixture.errors).toEqual([])
  })

  test('segment syncs and checkpoints are spread out, and end when the logs are idle', async () => {
    const fixture = await JournalFixture.start({ partitions: 200 })
    await fixture.writeAll('shared')
    const syncs = fixture.countSyncs('')
    const perSecond: number[] = []
    for (let second = 0; second < 150; second++) {
      const before = syncs()
      await fixture.scheduler.advance(1_000)
      perSecond.push(syncs() - before)
    }
    expect(Math.max(...perSecond)).toBeLessThan(80)
    expect(Math.max(...perSecond.slice(80))).toBe(0)
    expect(fixture.logOf(199).flusher.recordedPoint).toBe(3)
  })

  test('a full journal keeps its size, reuses its files and loses nothing', async () => {
    const fixture = await JournalFixture.start({ journal: { fileBytes: 1_024, filesMax: 3 } })
    for (let round = 0; round < 60; round++) await fixture.writeAll(`round ${round}`)
    const { sizeBytes, writtenBytes, overflows } = fixture.manager.journals()[0]![1]
    expect(sizeBytes).toBe(3 * 1_024)
    expect(writtenBytes).toBeGreaterThan(sizeBytes)
    expect(overflows).toBeGreaterThan(0)
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(2))).toHaveLength(62)
    expect(fixture.errors).toEqual([])
  })

  test('a flush syncs the segments before it gives up their frames', async () => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('flushed')
    await fixture.scheduler.advance(3_000)
    expect(fixture.fs.readFile(`${LOG_DIR}/replay-checkpoint`).toString()).toContain('"firstFrame":1')
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0))).toEqual([...START, 'flushed'])
  })

  test.each([
    ['small segments together', 10, 1],
    ['large segments one at a time', 1_200_000, 3],
  ])('a flush syncs %s', async (_title, bytes, groups) => {
    const fixture = await JournalFixture.start({ journal: { fileBytes: 4 * 2 ** 20, writeBytesMax: 2 ** 20 } })
    await fixture.scheduler.advance(10_000)
    const startsMs: number[] = []
    const appliesWhile = (): boolean => startsMs.push(fixture.scheduler.monotonicMs()) < 0
    fixture.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes: '.log', appliesWhile })
    for (let half = 0; half < 2; half++) await fixture.writeAll('x'.repeat(bytes / 2))
    await fixture.scheduler.advance(3_000)
    expect(startsMs.length).toBeGreaterThanOrEqual(3)
    expect(new Set(startsMs.slice(0, 3)).size).toBe(groups)
  })

  test('a failed sync of the journal acknowledges nothing and takes the directory offline', async () => {
    const fixture = await JournalFixture.start()
    const log = fixture.logOf(0)
    fixture.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes: '.journal', times: 1 })
    fixture.append(log, 'failed')
    await fixture.settle()
    expect([log.durableEndOffset, fixture.manager.directories[0]!.state]).toEqual([2, 'offline'])
  })

  test('after a failed sync of a segment, the journal survives the shutdown and restores the records', async () => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('kept')
    fixture.fs.inject({ operation: 'sync', code: 'EIO', pathIncludes: '.log', times: 1 })
    await fixture.scheduler.advance(3_000)
    await fixture.close()
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0))).toEqual([...START, 'kept'])
  })

  test('there is no journal on a nearly full disk', async () => {
    const fixture = await JournalFixture.start({ capacityBytes: 100_000 })
    await fixture.writeAll('direct')
    expect(fixture.fs.list(LOG_DIR).filter((name) => /journal|replay/.test(name))).toEqual([])
  })

  test('a clean shutdown leaves only segments', async () => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('kept')
    await fixture.close()
    fixture.crash()
    expect(fixture.fs.list(LOG_DIR).filter((name) => /journal|replay/.test(name))).toEqual([])
    await fixture.open()
    expect(fixture.values(fixture.logOf(0))).toEqual([...START, 'kept'])
  })
})

describe('replay', () => {
  test('a truncation is not undone, and keeps the journaled records below it', async () => {
    const fixture = await JournalFixture.start()
    for (const value of ['kept', 'truncated', 'also truncated']) await fixture.writeAll(value)
    fixture.logOf(0).truncateTo(3 as Offset)
    for (const value of ['new', 'newer']) await fixture.writeAll(value)
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0))).toEqual([...START, 'kept', 'new', 'newer'])
  })

  test('an emptied log does not get its old records back', async () => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('old')
    fixture.logOf(0).truncateFullyAndStartAt(0 as Offset, 'repair')
    for (const value of START) await fixture.writeAll(value)
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0))).toEqual(START)
  })

  test.each([
    ['a re-created topic', OTHER_ID],
    ['a replica that is assigned again', TOPIC_ID],
  ])('%s does not get the records of its predecessor', async (_, topicId) => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('old')
    fixture.manager.delete(PARTITION, 'reassignment')
    for (const value of START) await fixture.write(fixture.logOf(0, topicId), value)
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0, topicId))).toEqual(START)
  })

  test.each(['at once', 'after a flush', 'after a clean shutdown'])(
    'a log in the trash survives a power failure %s',
    async (when) => {
      const fixture = await JournalFixture.start()
      await fixture.writeAll('kept')
      fixture.manager.trash.put(new Set([TOPIC_ID]))
      fixture.fs.syncDirectory(LOG_DIR)
      if (when === 'after a flush') await fixture.scheduler.advance(10_000)
      if (when === 'after a clean shutdown') await fixture.close()
      await fixture.cutPower()
      const verified = fixture.manager.trash.verify(TOPIC_ID)
      await fixture.scheduler.advance(200)
      expect((await verified).map(({ log }) => log?.endOffset)).toEqual([3, 3, 3])
    },
  )

  test('a deleted log is not replayed into a log in the trash with the same topic ID', async () => {
    const fixture = await JournalFixture.start()
    fixture.manager.trash.put(new Set([TOPIC_ID]))
    for (const value of ['other', 'deleted']) await fixture.writeAll(value)
    fixture.manager.delete(PARTITION, 'reassignment')
    fixture.kill()
    await fixture.open()
    const trashed = fixture.fs.list(LOG_DIR).find((name) => /^golden-0.*-trash$/.test(name))
    expect(fixture.values({ directory: `${LOG_DIR}/${trashed}` })).toEqual(START)
  })

  test('a log that is restored with a new topic ID keeps its journaled records', async () => {
    const fixture = await JournalFixture.start()
    await fixture.writeAll('kept')
    const { trash } = fixture.manager
    trash.put(new Set([TOPIC_ID]))
    let isDone = false
    trash.restore({ id: OTHER_ID, name: PARTITION.topic }, [trash.find([TOPIC_ID], 0, null)!], () => (isDone = true))
    await fixture.scheduler.runUntil(() => isDone)
    await fixture.cutPower()
    expect(fixture.values(fixture.logOf(0, OTHER_ID))).toEqual([...START, 'kept'])
  })

  test.each([true, false])('a purge erases the records from the journal (other logs are busy: %s)', async (isBusy) => {
    const fixture = await JournalFixture.start()
    await fixture.write(fixture.logOf(0), 'secret')
    expect(fixture.findInJournal('secret')).toBeDefined()
    fixture.manager.delete(PARTITION, 'purge')
    for (let step = 0; step < 50; step++) {
      if (isBusy) await fixture.write(fixture.logOf(1 + (step % 2)), 'other')
      await fixture.scheduler.advance(100)
    }
    expect(fixture.findInJournal('secret')).toBeUndefined()
    await fixture.cutPower()
    expect([fixture.logOf(2).logEndOffset, fixture.errors]).toEqual([isBusy ? 27 : 2, []])
  })
})

describe('corruption', () => {
  /** Partition 0 has three journaled records, each in its own frame. The last two are in `01.journal`. */
  async function crashed(): Promise<JournalFixture> {
    const fixture = await JournalFixture.start()
    for (const value of ['one', 'two', 'three']) await fixture.write(fixture.logOf(0), value)
    fixture.crash()
    return fixture
  }

  function overwrite(fixture: JournalFixture, value: string, distance: number): void {
    const { path, position } = fixture.findInJournal(value)!
    fixture.fs.corrupt(path, position + distance, Buffer.from('##'))
  }

  const findings = (fixture: JournalFixture): unknown[] =>
    fixture.partitions.map((partition) => fixture.logOf(partition).corruption?.found)
  const TO_RECORD = 1
  const TO_LEADER_EPOCH = -57
  const TO_BASE_OFFSET = -64
  const TO_TABLE = -90

  test.each([TO_RECORD, TO_TABLE])('a torn last frame is dropped without an error (%i)', async (distance) => {
    const fixture = await crashed()
    overwrite(fixture, 'three', distance)
    await fixture.open()
    expect([fixture.values(fixture.logOf(0)), fixture.errors]).toEqual([[...START, 'one', 'two'], []])
  })

  test.each([
    ['record', TO_RECORD, undefined],
    ['leader epoch', TO_LEADER_EPOCH, undefined],
    ['base offset', TO_BASE_OFFSET, undefined],
    ['table', TO_TABLE, 'missing-tail'],
  ])('a corrupt %s loses only its own offsets, which are reported', async (_, distance, ofOthers) => {
    const fixture = await crashed()
    overwrite(fixture, 'two', distance)
    await fixture.open()
    expect(findings(fixture)).toEqual(['at-start', ofOthers, ofOthers])
    expect(fixture.logOf(0)).toMatchObject({ logEndOffset: 5, corruption: { offset: 3 } })
    expect(fixture.fs.list(LOG_DIR).filter((name) => name.endsWith('.corrupt'))).toHaveLength(2)
  })

  test.each([TO_RECORD, TO_LEADER_EPOCH, TO_BASE_OFFSET, TO_TABLE])(
    'corruption in the last frame of an idle journal is not taken for a torn write (%i)',
    async (distance) => {
      const fixture = await JournalFixture.start()
      // With many partitions, the flush reaches this segment much later.
      fixture.fs.loseSyncs('.log')
      await fixture.write(fixture.logOf(0), 'last')
      await fixture.scheduler.advance(250)
      fixture.crash()
      overwrite(fixture, 'last', distance)
      await fixture.open()
      expect(fixture.logOf(0).corruption).toMatchObject({ offset: 2 })
    },
  )

  test('meta.properties locks out earlier releases while there is a journal, and shows that all of it is missing', async () => {
    const fixture = await crashed()
    const version = (): string => fixture.fs.readFile(`${LOG_DIR}/meta.properties`).toString().split('\n')[0]!
    expect(version()).toBe('version=1+journal')
    for (const name of ['00.journal', 'replay-checkpoint']) fixture.fs.removeFile(`${LOG_DIR}/${name}`)
    await fixture.open()
    fixture.logOf(0).repair.skipMissingTail(1 as LeaderEpoch)
    expect(fixture.errors.at(-1)).toContain('golden-0 continues at offset 2. If it had later records, they were lost')
    expect(version()).toBe('version=1')
    expect(fixture.manager.journals()[0]![1].incompleteAtStartup).toBe(3)
  })

  test.each([TO_RECORD, TO_LEADER_EPOCH])(
    'a corrupt batch is harmless if the segment has it (%i)',
    async (distance) => {
      const fixture = await JournalFixture.start()
      for (const value of ['one', 'two']) await fixture.write(fixture.logOf(0), value)
      fixture.kill()
      overwrite(fixture, 'one', distance)
      const segment = `${LOG_DIR}/golden-0/${'0'.repeat(20)}.log`
      const written = fixture.fs.peek(segment)
      await fixture.open()
      expect([fixture.fs.peekDurable(segment), fixture.errors]).toEqual([written, []])
    },
  )

  test('the replay checkpoint survives a flipped byte', async () => {
    const fixture = await crashed()
    fixture.fs.corrupt(`${LOG_DIR}/replay-checkpoint`, 30, Buffer.from('#'))
    await fixture.open()
    expect([fixture.logOf(0).logEndOffset, fixture.errors]).toEqual([5, []])
  })

  test.each([0, 4_096])('the replay checkpoint survives an unreadable block at byte %i', async (position) => {
    const fixture = await crashed()
    fixture.fs.makeUnreadable(`${LOG_DIR}/replay-checkpoint`, position)
    await fixture.open()
    expect([fixture.logOf(0).logEndOffset, fixture.errors]).toEqual([5, []])
  })

  test.each([
    ['the oldest frame', '00.journal', 0, { logEndOffset: 5, corruption: { offset: 2 } }],
    ['the newest frames', '01.journal', 0, { logEndOffset: 3, corruption: { found: 'missing-tail' } }],
    ['no frame', '01.journal', 8_192, { logEndOffset: 5 }],
  ])('only an operator skips an unreadable block that holds %s', async (_, name, position, log) => {
    const fixture = await crashed()
    fixture.fs.makeUnreadable(`${LOG_DIR}/${name}`, position)
    await expect(fixture.open()).rejects.toThrow('skip-unreadable-journal')
    fixture.errors.length = 0
    fixture.fs.writeFile(`${LOG_DIR}/skip-unreadable-journal`, '')
    await fixture.open()
    expect(fixture.fs.exists(`${LOG_DIR}/skip-unreadable-journal`)).toBe(false)
    expect(fixture.errors[0]).toContain(`${name} has an unreadable block at byte ${position}`)
    expect(fixture.logOf(0)).toMatchObject(log)
  })

  test.each(['00.journal', '01.journal', 'replay-checkpoint'])(
    'a passing read error in %s loses nothing',
    async (name) => {
      const fixture = await crashed()
      const lift = fixture.fs.inject({ operation: 'read', code: 'EIO', pathIncludes: name })
      await expect(fixture.open()).rejects.toThrow(`${name} has an unreadable block`)
      lift()
      await fixture.open()
      expect(fixture.logOf(0)).toMatchObject({ logEndOffset: 5, corruption: null })
    },
  )

  test.each(['01.journal', 'replay-checkpoint'])(
    'without %s, each log is incomplete until it leads or follows, across restarts',
    async (name) => {
      const fixture = await crashed()
      fixture.fs.removeFile(`${LOG_DIR}/${name}`)
      await fixture.open()
      expect(fixture.errors[0]).toContain(`${name} is missing`)
      await fixture.cutPower()
      expect(findings(fixture)).toEqual(['missing-tail', 'missing-tail', 'missing-tail'])
      fixture.logOf(0).repair.skipMissingTail(1 as LeaderEpoch)
      fixture.logOf(1).repair.forgetMissingTail()
      await fixture.close()
      await fixture.open()
      expect(findings(fixture)).toEqual([undefined, undefined, 'missing-tail'])
    },
  )
})
