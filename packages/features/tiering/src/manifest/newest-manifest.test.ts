import { seededRandom, success } from '@kavka/kernel'
import { MemoryObjectStore, VirtualScheduler } from '@kavka/testkit'
import { Bucket } from '../bucket/bucket.ts'
import { encodeChecked } from '../bucket/checked-json.ts'
import { manifestName, newAttempt } from '../bucket/layout.ts'
import type { Attempt } from '../bucket/layout.ts'
import { ancestorOf, findDescendant, listManifests } from './newest-manifest.ts'

test('a backup continues with its own history, not with that of another restore', async () => {
  const [scheduler, random] = [new VirtualScheduler(), seededRandom(1)]
  const store = new MemoryObjectStore({}, { scheduler, random })
  const bucket = new Bucket(() => success(store))
  const monday = newAttempt(3, random)
  const tuesday = newAttempt(5, random, monday)
  const found: unknown[] = []
  const run = async (): Promise<void> => {
    const put = (topic: string, attempt: Attempt, ancestors: readonly Attempt[]) =>
      bucket.put(`t/0/${manifestName(attempt)}`, [encodeChecked({ topic, ancestors: ancestors.map(ancestorOf) })])
    await put('original', newAttempt(9, random, monday), [])
    await put('restored to monday', newAttempt(1_000_000_009, random), [monday])
    const listed = await listManifests(bucket, 't/0/')
    for (const known of [monday, tuesday, newAttempt(2, random)]) {
      const descendant = await findDescendant(bucket, listed.ok ? listed.value : [], known)
      found.push(descendant.ok && descendant.value?.topic)
    }
  }
  void run()
  await scheduler.runUntil(() => found.length === 3)
  expect(found).toEqual(['restored to monday', 'original', undefined])
})
