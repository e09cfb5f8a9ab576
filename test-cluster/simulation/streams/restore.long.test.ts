/** Changelogs that are hard to restore. A test also fails if any result differs from the model. */
import {
  commitOffsets,
  deleteRecords,
  deleteTopics,
  fetchCommitted,
  offsetsAt,
  OffsetTime,
  throwFirstError,
} from '@kavka/client'
import { Serdes } from '@kavka/streams'
import { MemoryDisk } from '@kavka/streams/testing'
import { SHOP_ID } from '../../streams/shop.ts'
import { withScriptedShop } from './scripted-shop.ts'
import type { ScriptedShop } from './scripted-shop.ts'
import { changelogOf, compactEagerly, countOf, eventsOf, restoreOf, writeUncommittedCount } from './scripted-steps.ts'

const CLICKS_STORE = 'matches-this-join-store'

async function endOf(shop: ScriptedShop, store: string): Promise<number> {
  return (await offsetsAt(shop.admin, [changelogOf(store)], OffsetTime.LATEST))[0]!
}

async function deleteBefore(shop: ScriptedShop, store: string, beforeOffset: number): Promise<void> {
  const [outcome] = await deleteRecords(shop.admin, [{ ...changelogOf(store), beforeOffset }])
  expect(outcome!.error).toBeNull()
}

/** Removes the metadata of the committed offsets, which is the evidence of the stores' contents. */
async function acceptLostState({ admin }: ScriptedShop): Promise<void> {
  const committed = await fetchCommitted(admin, SHOP_ID, null)
  await commitOffsets(
    admin,
    SHOP_ID,
    committed.map((offset) => ({ ...offset, metadata: '' })),
  )
}

test('a restore ends although the changelog ends with an aborted transaction', () =>
  withScriptedShop({}, async (shop) => {
    const { click } = eventsOf(shop)
    await shop.run(new MemoryDisk(), () => click([0, 1]))
    await (await writeUncommittedCount(shop, 'aborting')).abortTransaction()
    const instance = await shop.run(new MemoryDisk(), () => click([2]))
    expect(restoreOf(instance, 'users')).toMatchObject({ phase: 'end', records: 1 })
  }))

test('a compacted changelog restores an empty store, and a store whose offset is in a gap', () =>
  withScriptedShop({ properties: { 'log.cleaner.backoff.ms': '100' } }, async (shop) => {
    const { click } = eventsOf(shop)
    const staleDisk = new MemoryDisk()
    await shop.run(staleDisk, () => click([0]))
    await compactEagerly(shop, 'users')
    await shop.run(new MemoryDisk(), async () => {
      for (const ms of [1, 2, 3, 4, 5]) await click([10 * ms]).then(() => shop.untilExact())
    })
    await shop.sleep(2_000)
    for (const disk of [staleDisk, new MemoryDisk()]) {
      const restore = restoreOf(await shop.run(disk, () => click([100])), 'users')!
      expect(restore.startOffset > 0).toBe(disk === staleDisk)
      expect(restore.records).toBeLessThan(5)
    }
  }))

test('an old store is kept if it lacks only the commit marker of its own transaction', () =>
  withScriptedShop({ properties: { 'log.cleaner.delete.retention.ms': '1' } }, async (shop) => {
    const { click } = eventsOf(shop)
    const disk = new MemoryDisk()
    await shop.run(disk, () => click([0]))
    expect(restoreOf(await shop.run(disk, () => click([1])), 'users')).toMatchObject({ startOffset: 1, records: 0 })
  }))

test('a store of a deleted changelog is discarded, even if the new topic has its offset', () =>
  withScriptedShop({}, async (shop) => {
    const { click } = eventsOf(shop)
    const disk = new MemoryDisk()
    await shop.run(disk, () => click([0, 1]))
    const { topic } = changelogOf('users')
    throwFirstError(await deleteTopics(shop.admin, [topic]))
    await acceptLostState(shop)
    await shop.run(new MemoryDisk(), async () => {
      for (const user of ['bob', 'eve', 'joe'])
        await shop.clients.producer.send({
          ...changelogOf('users'),
          key: Buffer.from(user),
          value: Serdes.long.serialize(7, topic),
        })
    })
    const instance = await shop.run(disk, async (running) => expect(countOf(running)).toBeNull())
    expect(restoreOf(instance, 'users')).toMatchObject({ startOffset: 0, records: 3 })
  }))

test('a restore starts again if retention overtakes it', () =>
  withScriptedShop({}, async (shop) => {
    const { click, purchase } = eventsOf(shop)
    // The changelog needs several fetches.
    const times = Array.from({ length: 8 }, (_, index) => index * 60_000)
    await shop.run(new MemoryDisk(), () => click(times, 'x'.repeat(500_000)))
    await acceptLostState(shop)
    const instance = shop.create()
    const { application, host } = instance
    const stopWatching = application.events.on('restore', ({ phase, store }) => {
      if (phase === 'batch' && store === CLICKS_STORE) host.process.pause()
    })
    const started = application.start()
    await shop.until(() => host.process.isPaused)
    stopWatching()
    // A commit marker follows the last click.
    const lastClickOffset = (await endOf(shop, CLICKS_STORE)) - 2
    await deleteBefore(shop, CLICKS_STORE, lastClickOffset)
    host.process.resume()
    await started
    expect(restoreOf(instance, CLICKS_STORE)).toMatchObject({ phase: 'end', startOffset: lastClickOffset, records: 1 })
    await purchase(times.at(-1)!)
    await shop.untilExact()
  }))

test('a restored join keeps records with equal keys and timestamps', () =>
  withScriptedShop({}, async (shop) => {
    const { click, purchase } = eventsOf(shop)
    await shop.run(new MemoryDisk(), () => click([0, 0, 0]))
    await shop.run(new MemoryDisk(), () => click([0, 0]))
    const before = shop.clients.model.receivedCount
    await shop.run(new MemoryDisk(), () => purchase(0))
    expect(shop.clients.model.receivedCount - before).toBe(5)
  }))
