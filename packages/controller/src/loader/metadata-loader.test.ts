import { assert, seededRandom, silentLogger } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset, Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { MetadataChanges, MetadataImage, MetadataPublisher } from '../metadata/image.ts'
import { emptyImage } from '../metadata/image.ts'
import { logIdRecord } from '../metadata/log-id.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import type { Entry } from '../raft/messages.ts'
import { contentOf, describeImage } from '../testing/describe-image.ts'
import { jsonRecordCodec } from '../testing/json-record-codec.ts'
import { TestCluster, testUuid } from '../testing/test-cluster.ts'
import { RECORDS_PER_CHUNK, recordsOf } from '../metadata/snapshot.ts'
import { MetadataLoader } from './metadata-loader.ts'
import { LOG_ID_SETTING } from '../metadata/features/legacy-records.ts'

interface Step {
  readonly image: MetadataImage
  readonly changes: MetadataChanges
  readonly previous: MetadataImage
}

class Recorder implements MetadataPublisher {
  readonly steps: Step[] = []

  publish(image: MetadataImage, changes: MetadataChanges, previous: MetadataImage): void {
    assert(previous === (this.steps.at(-1)?.image ?? emptyImage), 'a publisher missed a step')
    this.steps.push({ image, changes, previous })
  }
}

function loaderUnderTest(): { loader: MetadataLoader; scheduler: VirtualScheduler; recorder: Recorder } {
  const scheduler = new VirtualScheduler()
  const loader = new MetadataLoader({ codec: jsonRecordCodec, scheduler, log: silentLogger })
  const recorder = new Recorder()
  loader.addPublisher(recorder)
  return { loader, scheduler, recorder }
}

function entry(offset: number, ...records: readonly MetadataRecord[]): Entry {
  return { offset: offset as Offset, epoch: 1 as LeaderEpoch, kind: 'data', payload: jsonRecordCodec.encode(records) }
}

function topic(seed: number): MetadataRecord {
  return { kind: 'topic', topicId: testUuid(seed), name: `topic-${seed}` }
}

function removal(seed: number): MetadataRecord {
  return { kind: 'remove-topic', topicId: testUuid(seed) }
}

test.each([4, 5])(
  'a log ID of format %d counts once committed or followed by records, and survives a snapshot',
  (level) => {
    const { loader } = loaderUnderTest()
    const current = logIdRecord(5, seededRandom(1))
    const { logId } = current
    const legacy = { kind: 'config', ...LOG_ID_SETTING, value: logId } as const
    const record = level === 4 ? legacy : current
    const entries = [
      entry(0, { kind: 'feature-level', name: 'metadata.version', level: 30 }, record),
      entry(1, topic(1)),
    ]
    const empty = { id: null, proposedId: null, hasMetadata: false, hasTopics: false }
    const used = { id: logId, proposedId: null, hasMetadata: true, hasTopics: true }
    expect(loader.identify([])).toEqual(empty)
    expect(loader.identify(entries.slice(0, 1))).toEqual({ ...empty, proposedId: logId })
    expect(loader.identify(entries)).toEqual(used)
    // An upgraded cluster gets its ID late.
    expect(loader.identify([entry(0, topic(1)), entry(1, legacy)])).toEqual({ ...used, id: null, proposedId: logId })
    loader.onCommitted(entries.slice(0, 1))
    expect(loader.identify([])).toEqual({ ...used, hasTopics: false })
    loader.onCommitted(entries.slice(1))
    const restored = loaderUnderTest().loader
    Array.from(restored.loadSnapshot(Buffer.concat([...loader.snapshotState()]), 2 as Offset, 1 as LeaderEpoch))
    expect(restored.identify([])).toEqual(used)
  },
)

test('a burst of commits is published once, without topics created and deleted within it', () => {
  const { loader, scheduler, recorder } = loaderUnderTest()
  loader.onCommitted([{ ...entry(0), kind: 'leader-change', payload: new Uint8Array(4) }, entry(1, topic(1), topic(2))])
  loader.onCommitted([entry(2, topic(3), removal(1))])
  expect(loader.image.offset).toBe(2)
  expect(recorder.steps.length).toBe(0)
  scheduler.advanceSync(0)
  expect(recorder.steps.length).toBe(1)
  loader.onCommitted([entry(3, removal(2))])
  loader.onCommitted([entry(4, topic(4))])
  scheduler.advanceSync(0)
  const { changes, image, previous } = recorder.steps[1]!
  expect([image.offset, previous.offset]).toEqual([4, 2])
  expect([...changes.topicsDeleted.values()].map(({ name }) => name)).toEqual(['topic-2'])
  expect([...changes.topicsCreatedOrChanged]).toEqual([testUuid(4)])
})

test('a publisher added later first receives the full image', () => {
  const { loader, scheduler } = loaderUnderTest()
  loader.onCommitted([entry(0, topic(1), { kind: 'feature-level', name: 'f', level: 2 })])
  scheduler.advanceSync(0)
  const late = new Recorder()
  loader.addPublisher(late)
  scheduler.advanceSync(0)
  expect(late.steps.length).toBe(1)
  expect([...late.steps[0]!.changes.topicsCreatedOrChanged]).toEqual([testUuid(1)])
  expect(late.steps[0]!.changes.featuresChanged).toBe(true)
})

test('a publisher error is counted and does not stop other publishers, but an assertion failure does', () => {
  const scheduler = new VirtualScheduler()
  const loader = new MetadataLoader({ codec: jsonRecordCodec, scheduler, log: silentLogger })
  const recorder = new Recorder()
  let fault: Error = new Error('disk')
  loader.addPublisher({
    publish: () => {
      throw fault
    },
  })
  loader.addPublisher(recorder)
  loader.onCommitted([entry(0, topic(1))])
  scheduler.advanceSync(0)
  expect([loader.publisherErrors, recorder.steps.length]).toEqual([1, 1])
  try {
    assert(false, 'broken')
  } catch (error) {
    fault = error as Error
  }
  loader.onCommitted([entry(1, topic(2))])
  expect(() => scheduler.advanceSync(0)).toThrow('broken')
})

test('an entry is never replayed twice', () => {
  const { loader } = loaderUnderTest()
  loader.onCommitted([entry(0, topic(1))])
  expect(() => loader.onCommitted([entry(0, topic(2))])).toThrow('replayed once')
})

test('a snapshot loads to an equal image and publishes the differences', () => {
  const cluster = new TestCluster().start(1, 2, 3)
  cluster.createTopic(
    'kept',
    [
      [1, 2],
      [2, 3],
    ],
    { 'retention.ms': '1' },
  )
  const { loader: source } = loaderUnderTest()
  for (const [offset, records] of cluster.batches.entries()) source.onCommitted([entry(offset, ...records)])
  expect(describeImage(source.image)).toEqual(describeImage(cluster.image))

  const { loader: target, scheduler, recorder } = loaderUnderTest()
  target.onCommitted([entry(0, topic(1))])
  scheduler.advanceSync(0)
  const end = cluster.batches.length
  Array.from(target.loadSnapshot(Buffer.concat([...source.snapshotState()]), end as Offset, 1 as LeaderEpoch))
  scheduler.advanceSync(0)
  expect(contentOf(target.image)).toEqual(contentOf(source.image))
  expect(target.image.offset).toBe(end - 1)
  const { changes } = recorder.steps[1]!
  expect([...changes.topicsDeleted.keys()]).toEqual([testUuid(1)])
  expect([...changes.topicsCreatedOrChanged]).toEqual([cluster.topic('kept').id])
  expect([...changes.brokersChanged]).toEqual([1, 2, 3])
  expect([...changes.configsChanged].sort()).toEqual(['2:kept', '4:', '8:cluster-defaults'])
  target.onCommitted([entry(end, topic(5))])
  expect(target.image.topics.byName.has('topic-5')).toBe(true)
})

/**
 * Models a broker that reconstructs the images from the change sets alone, regardless of how the commits are batched.
 */
test('applying the published changes reproduces the image', () => {
  const random = seededRandom(3)
  const { loader, scheduler, recorder } = loaderUnderTest()
  const expected = new Map<Uuid, unknown>()
  const cluster = new TestCluster().start(1, 2)
  let sent = 0
  for (let i = 0; i < 200; i++) {
    const name = `t${random.below(10)}`
    if (!cluster.image.topics.byName.has(name)) cluster.createTopic(name, [[1, 2]])
    else if (random.below(2) === 0) cluster.commit([{ kind: 'remove-topic', topicId: cluster.topic(name).id }])
    else cluster.alterIsr(name, cluster.partition(name).isr.length === 1 ? [1, 2] : [1])
    const entries = cluster.batches.slice(sent).map((records, at) => entry(sent + at, ...records))
    sent = cluster.batches.length
    loader.onCommitted(entries)
    const stepsBefore = recorder.steps.length
    if (random.below(3) > 0) continue
    scheduler.advanceSync(0)
    if (recorder.steps.length === stepsBefore) continue
    const { changes, image } = recorder.steps.at(-1)!
    for (const id of changes.topicsDeleted.keys()) expect(expected.delete(id)).toBe(true)
    for (const id of changes.topicsCreatedOrChanged) expected.set(id, image.topics.byId.get(id))
    expect(new Map(image.topics.byId)).toEqual(expected)
  }
})

test('the observer is notified of role changes and commits before the publishers', () => {
  const { loader, recorder } = loaderUnderTest()
  const heard: string[] = []
  loader.observe({
    onRoleChange: ({ kind }) => heard.push(kind),
    onReplayed: (image: IndexedImage) => heard.push(`${image.offset}/${recorder.steps.length}`),
  })
  loader.onRoleChange({ kind: 'leader', epoch: 1 as LeaderEpoch, leaderId: 1 as NodeId })
  loader.onCommitted([entry(0, topic(1))])
  expect(heard).toEqual(['leader', '0/0'])
})

test('a snapshot in several chunks excludes the entries that are committed while it is read', () => {
  const { loader: source } = loaderUnderTest()
  const topics = Array.from({ length: RECORDS_PER_CHUNK + 1 }, (_, index) => topic(index + 1))
  source.onCommitted([entry(0, ...topics)])
  const pending = source.snapshotState()
  source.onCommitted([entry(1, topic(0))])
  const chunks = [...pending]
  expect(chunks).toHaveLength(2)
  const { loader: target } = loaderUnderTest()
  Array.from(target.loadSnapshot(Buffer.concat(chunks), 1 as Offset, 1 as LeaderEpoch))
  expect(target.image.topics.byId.size).toBe(topics.length)
})

test.each([1, 2, 5])('a snapshot in slices of %i records becomes visible only in the last slice', (recordsPerSlice) => {
  const cluster = new TestCluster().start(1, 2, 3)
  for (const name of ['a', 'b'])
    cluster.createTopic(
      name,
      [
        [1, 2],
        [2, 3],
        [3, 1],
      ],
      { 'retention.ms': '1' },
    )
  const records = recordsOf(cluster.image)
  const { loader, scheduler, recorder } = loaderUnderTest()
  const before = loader.image
  const slices = loader.loadSnapshot(jsonRecordCodec.encode(records), 99 as Offset, 1 as LeaderEpoch, recordsPerSlice)
  let pauses = 0
  for (; slices.next().done !== true; pauses++) {
    scheduler.advanceSync(0)
    expect(loader.image).toBe(before)
  }
  expect(pauses).toBe(Math.floor(records.length / recordsPerSlice))
  scheduler.advanceSync(0)
  expect(recorder.steps.map(({ changes }) => changes.topicsCreatedOrChanged.size)).toEqual([2])
  expect(contentOf(loader.image)).toEqual(contentOf(cluster.image))
})
