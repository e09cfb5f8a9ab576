import { emptyImage } from '@kavka/controller'
import type { MetadataImage, Tier, TierPartition } from '@kavka/controller'
import { failure, LONG_MAX, seededRandom, Signal, success } from '@kavka/kernel'
import { crc32c } from '@kavka/protocol'
import type { CheckBucketRequest, Uuid } from '@kavka/protocol'
import { MemoryObjectStore, VirtualScheduler } from '@kavka/testkit'
import { Bucket } from '../bucket/bucket.ts'
import { encodeChecked } from '../bucket/checked-json.ts'
import { ADOPTION_VERSION_STEP, chunkName, manifestName, newAttempt, partitionPrefix } from '../bucket/layout.ts'
import { TransferLimits } from '../bucket/transfer-limits.ts'
import { ManifestDraft } from '../manifest/manifest-draft.ts'
import type { ManifestNode } from '../manifest/manifest.ts'
import { StoredPartition } from '../manifest/stored-partition.ts'
import { checkBucket } from './bucket-check.ts'
import type { Findings } from './check-context.ts'

const TIER_ID = 'tier' as Uuid
const PREFIX = partitionPrefix('cluster', TIER_ID, 0)
const IMMEDIATE = Object.assign(new VirtualScheduler(), { soon: (run: () => void) => void Promise.resolve().then(run) })
const BLOCK = Buffer.from('five records')

/** A partition whose chunks have 10 offsets in two blocks. The broker's image lags until it catches up. */
class Fixture {
  readonly random = seededRandom(1)
  readonly store = new MemoryObjectStore({ pageSize: 20 }, { scheduler: IMMEDIATE, random: this.random })
  /** Runs before each listing of the check. */
  meanwhile = (): Promise<unknown> => Promise.resolve()
  hasController = true
  requests = 0
  committed = { startOffset: 0, endOffset: 0, manifestVersion: 0, manifestAttempt: '' }
  seen = this.committed
  #nodes: readonly ManifestNode[] = []

  async upload(chunkCount: number, startOffset = 0): Promise<void> {
    const { store, committed: before } = this
    const attempt = newAttempt(before.manifestVersion + 1, this.random)
    const draft = new ManifestDraft(this.#nodes, attempt)
    const { readPage } = new StoredPartition(new Bucket(() => success(store)), PREFIX)
    await draft.expire({ startOffset, beforeMs: -Infinity, excessBytes: -1 }, readPage)
    const endOffset = before.endOffset + 10 * chunkCount
    for (let offset = before.endOffset; offset < endOffset; offset += 10) {
      const name = chunkName(attempt, offset)
      const block = { sizeBytes: BLOCK.length, maxTimestampMs: 1, crc32c: crc32c(BLOCK) }
      const blocks = [5, 10].map((count) => ({ ...block, endOffset: offset + count }))
      const own = { hasCheckpoint: true, hasAborted: true, producersCrc32c: crc32c(BLOCK), newestMs: 1 }
      draft.add({ ...blocks[1]!, ...own, name, height: 0, startOffset: offset, sizeBytes: 2 * BLOCK.length, blocks })
      await store.put(`${PREFIX}${name}.log`, [BLOCK, BLOCK])
      await store.put(`${PREFIX}${name}.snapshot`, [BLOCK])
      await store.put(`${PREFIX}${name}.aborted.json`, [encodeChecked({ aborted: [] })])
    }
    const obsolete = [manifestName(before), ...draft.obsolete]
    for (const [name, content] of [...draft.pages, [manifestName(attempt), { nodes: draft.nodes, obsolete }] as const])
      await store.put(PREFIX + name, [encodeChecked(content)])
    this.#nodes = draft.nodes
    this.committed = { ...attempt, startOffset, endOffset }
    await store.delete(obsolete.map((name) => PREFIX + name))
  }

  key(offset: number, suffix: string): string {
    return this.store.keys().find((key) => key.endsWith(`/${String(offset).padStart(20, '0')}${suffix}`))!
  }

  /** The clock is so fast that every request ends after its first step. */
  async check(options: Partial<CheckBucketRequest> = {}) {
    const { store } = this
    const list: typeof store.list = (prefix, token) => this.meanwhile().then(() => store.list(prefix, token))
    let nowMs = 0
    const scheduler = Object.assign(new VirtualScheduler(), { monotonicMs: () => (nowMs += 10_000) })
    const tier = () => ({ id: TIER_ID, partitions: new Map([[0, this.seen as TierPartition]]) }) as unknown as Tier
    const limits = { scheduler, stopped: new Signal(), concurrencyMax: () => 4, bytesPerSecond: () => LONG_MAX }
    const ports = {
      scheduler,
      clusterId: 'cluster',
      bucket: new Bucket(() => success({ ...store.connect(), list })),
      downloads: new TransferLimits(limits),
      image: () => ({ ...emptyImage, tiers: { byId: new Map([[TIER_ID, tier()]]) } }) as unknown as MetadataImage,
      oldestManifest: () => Promise.resolve(null),
      catchUp: () => {
        if (!this.hasController) return Promise.resolve(failure({ kind: 'unavailable', message: 'stale' } as const))
        this.seen = this.committed
        return Promise.resolve(success(undefined))
      },
    }
    const all: Findings[] = []
    let from: CheckBucketRequest['from'] = null
    do {
      const request: CheckBucketRequest = {
        topic: null,
        verify: false,
        deleteOrphans: false,
        adopt: false,
        ...options,
        from,
      }
      const page = await checkBucket(ports, request, [{ topic: 'orders', isInTrash: false, tier: tier() }])
      if (!page.ok) throw new Error(page.error.message)
      all.push(page.value)
      from = page.value.next
    } while (from !== null)
    this.requests = all.length
    return {
      objects: all.reduce((sum, { objects }) => sum + objects, 0),
      faults: all
        .flatMap(({ faults }) => faults)
        .map((f) => `${f.problem} ${f.content} ${f.startOffset}-${f.endOffset}`),
      orphans: all.flatMap(({ orphans }) => orphans.map(({ key }) => key)),
      unknown: all.flatMap(({ unknown }) => unknown.map(({ kind, prefix }) => `${kind} ${prefix}`)),
    }
  }
}

const CLEAN = { faults: [], orphans: [], unknown: [] }

async function history(): Promise<Fixture> {
  const fixture = new Fixture()
  for (let count = 0; count < 3; count++) await fixture.upload(12)
  fixture.seen = fixture.committed
  return fixture
}

test.each([false, true])(
  'an intact bucket is checked in many requests, each object once (verify: %s)',
  async (verify) => {
    const fixture = await history()
    expect(await fixture.check({ verify })).toEqual({ ...CLEAN, objects: 108 })
    expect(fixture.requests).toBeGreaterThan(10)
    expect(fixture.store.requests.get > 144).toBe(verify)
  },
)

test('each fault is reported with its offsets, and a changed byte only by a verification', async () => {
  const fixture = await history()
  const { store } = fixture
  await store.delete([fixture.key(20, '.log'), fixture.key(30, '.snapshot'), fixture.key(350, '.aborted.json')])
  await store.put(fixture.key(40, '.log'), [BLOCK])
  await store.put(fixture.key(50, '.log'), [Buffer.alloc(BLOCK.length), BLOCK])
  const [first, last] = [['missing records 20-30', 'missing producers 30-40'], 'missing aborted 350-360']
  expect((await fixture.check()).faults).toEqual([...first, 'corrupt records 40-50', last])
  const verified = await fixture.check({ verify: true })
  expect(verified.faults).toEqual([...first, 'corrupt records 45-50', 'corrupt records 50-55', last])
  fixture.committed = { ...fixture.committed, startOffset: 355 }
  expect((await fixture.check()).faults).toEqual(['missing aborted 355-360'])
})

test('only the objects of a decided version that no manifest uses are deleted', async () => {
  const fixture = await history()
  const { store, random } = fixture
  const [loser, inFlight] = [newAttempt(3, random), newAttempt(4, random)]
  const orphans = [`${chunkName(loser, 240)}.log`, manifestName(loser)].map((name) => PREFIX + name)
  const foreign = [`${PREFIX}${manifestName(loser)}.bak`, 'v1/cluster/other/0/a', 'v1/second/tier/0/a']
  const others = [`${PREFIX}${chunkName(inFlight, 360)}.log`, 'probe/a', ...foreign]
  for (const key of others) await store.put(key, [BLOCK])
  const kept = store.keys()
  for (const key of orphans) await store.put(key, [BLOCK])
  const { unknown, ...found } = await fixture.check()
  expect(found).toMatchObject({ faults: [], orphans })
  expect(unknown.map((one) => one.split(' ')[0]!).toSorted()).toEqual(['cluster', 'name', 'tier'])
  expect(store.keys()).toHaveLength(kept.length + 2)
  expect((await fixture.check({ deleteOrphans: true })).orphans).toEqual(orphans)
  expect(store.keys()).toEqual(kept)
})

test('the objects that a restore of older metadata has left behind are reported, and never deleted', async () => {
  const fixture = await history()
  const later = `${PREFIX}${chunkName(newAttempt(4, fixture.random), 360)}.log`
  await fixture.store.put(later, [BLOCK])
  await fixture.store.delete([PREFIX + manifestName(fixture.committed)])
  fixture.committed = { ...fixture.committed, manifestVersion: ADOPTION_VERSION_STEP + 4 }
  await fixture.upload(1)
  expect(await fixture.check({ deleteOrphans: true })).toMatchObject({ ...CLEAN, unknown: [`history ${PREFIX}`] })
  expect(fixture.store.keys()).toContain(later)
})

test('nothing below a lost page or manifest is an orphan', async () => {
  const fixture = await history()
  const { store } = fixture
  await store.put(fixture.key(0, '.page1.json'), [BLOCK])
  expect(await fixture.check({ deleteOrphans: true })).toMatchObject({ ...CLEAN, faults: ['corrupt page 0-320'] })
  await store.delete([PREFIX + manifestName(fixture.committed)])
  expect(await fixture.check({ deleteOrphans: true })).toMatchObject({ ...CLEAN, faults: ['missing manifest 0-360'] })
})

test.each([false, true])('uploads and retention during the check cause no finding (verify: %s)', async (verify) => {
  const fixture = await history()
  let startOffset = 0
  fixture.meanwhile = () => (startOffset < 300 ? fixture.upload(4, (startOffset += 45)) : Promise.resolve())
  expect(await fixture.check({ verify, deleteOrphans: true })).toMatchObject(CLEAN)
  fixture.seen = fixture.committed
  expect(await fixture.check({ verify: true })).toMatchObject(CLEAN)
})

test('an object that retention deletes after the manifest was read is not missing, but a lost one is', async () => {
  const fixture = new Fixture()
  await fixture.upload(5)
  fixture.seen = fixture.committed
  const previous = PREFIX + manifestName(fixture.committed)
  const manifest = fixture.store.peek(previous)!
  await fixture.upload(1, 20)
  await fixture.store.put(previous, [manifest])
  await fixture.store.put(fixture.key(30, '.log'), [BLOCK])
  expect(await fixture.check()).toMatchObject({ ...CLEAN, faults: ['corrupt records 30-40'] })
})

test('a check fails instead of guessing when the store or the controller is unavailable', async () => {
  const fixture = await history()
  await fixture.store.delete([fixture.key(20, '.log')])
  fixture.hasController = false
  await expect(fixture.check()).rejects.toThrow('stale')
  fixture.store.faults.outage = true
  await expect(fixture.check()).rejects.toThrow('Failed to list')
})
