/** Failovers that can change a result. A test also fails if any result differs from the model. */
import { offsetsAt, OffsetTime } from '@kavka/client'
import { MemoryDisk } from '@kavka/streams/testing'
import type { Client } from '../clients/client.ts'
import { withScriptedShop } from './scripted-shop.ts'
import type { ScriptedShop } from './scripted-shop.ts'
import { changelogOf, compactEagerly, countOf, eventsOf, restoreOf, writeUncommittedCount } from './scripted-steps.ts'

/** Pauses the host after the broker has appended to the changelog, and before the commit can end. */
async function pauseWhenWritten(shop: ScriptedShop, host: Client): Promise<void> {
  while ((await offsetsAt(shop.admin, [changelogOf('users')], OffsetTime.LATEST))[0] === 0) continue
  host.process.pause()
}

test('an instance that is paused until its transaction is aborted keeps none of its writes', () =>
  withScriptedShop(
    { properties: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000' } },
    async (shop) => {
      const { click } = eventsOf(shop)
      await shop.run(new MemoryDisk(), async ({ host, application }) => {
        const pausing = pauseWhenWritten(shop, host)
        await click([0])
        await pausing
        await shop.sleep(12_000)
        host.process.resume()
        await shop.until(() => application.counters.recoveries > 0)
        await click([1])
      })
    },
  ))

test('a restore waits for an open transaction, because a committed one follows it', () =>
  withScriptedShop({}, async (shop) => {
    const { click } = eventsOf(shop)
    await shop.run(new MemoryDisk(), async () => {
      await writeUncommittedCount(shop, 'hanging')
      await click([0, 1])
    })
    await shop.run(new MemoryDisk(), async (instance) => {
      expect(countOf(instance)).toBe(2)
      await click([2])
    })
  }))

test('a store is rebuilt if the cleaner may have removed tombstones that it has not seen', () =>
  withScriptedShop({ properties: { 'log.cleaner.backoff.ms': '100' } }, async (shop) => {
    const { click } = eventsOf(shop)
    const staleDisk = new MemoryDisk()
    await shop.run(staleDisk, () => click([0]))
    await compactEagerly(shop, 'sessions', { 'delete.retention.ms': '2000' })
    // Each click extends the session, and writes a tombstone for its previous window.
    await shop.run(new MemoryDisk(), async () => {
      for (const ms of [10, 20, 30]) {
        await click([ms])
        await shop.untilExact()
        await shop.sleep(3_000)
      }
    })
    const instance = await shop.run(staleDisk, () => click([40]))
    expect(restoreOf(instance, 'sessions')!.startOffset).toBe(0)
    expect(restoreOf(instance, 'users')!.startOffset).toBeGreaterThan(0)
  }))
