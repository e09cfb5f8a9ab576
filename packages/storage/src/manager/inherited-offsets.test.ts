/** A log that has copied a compacted one relies on later records until it has caught up. */
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { LogFixture, PARTITION } from '../testing/log-fixture.ts'

/** The log has copied offset 3 in leader epoch 5. */
async function withGap(): Promise<LogFixture> {
  const fixture = new LogFixture({ config: { cleanupPolicy: ['compact'] } })
  const batch = buildBatch([{ timestamp: 1, key: Buffer.from('key'), value: null }], {
    baseOffset: 3,
    partitionLeaderEpoch: 0,
  })
  expect((await fixture.log()).appendAsFollower(batch, 5 as LeaderEpoch).kind).toBe('appended')
  await fixture.settle()
  return fixture
}

function awaitsBefore({ manager }: LogFixture, leaderEpoch: number): boolean {
  return manager.get(PARTITION)!.cleaner.awaitsSuccessorsBefore(leaderEpoch)
}

test('a log knows the leader epoch of its first gap, also after a crash', async () => {
  const fixture = await withGap()
  fixture.kill()
  await fixture.open()
  expect([awaitsBefore(fixture, 5), awaitsBefore(fixture, 6)]).toEqual([false, true])
  await fixture.close()
})

test('a log that was found complete stays so after a crash', async () => {
  const fixture = await withGap()
  fixture.manager.get(PARTITION)!.cleaner.caughtUp()
  expect(awaitsBefore(fixture, 6)).toBe(false)
  fixture.kill()
  await fixture.open()
  expect(awaitsBefore(fixture, 6)).toBe(false)
  await fixture.close()
})
