/** A follower acknowledges only when it is notified, so a missed notification keeps it out of the ISR. */
import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import { LogFixture } from '../../testing/log-fixture.ts'

test.each([1, 1_000])(
  'records that replace a truncated tail are reported as durable (flush.messages=%i)',
  async (flushMessages) => {
    const fixture = new LogFixture({ config: { flushMessages } })
    const log = await fixture.log()
    const append = (): Promise<void> => {
      const batch = buildBatch([{ timestamp: fixture.scheduler.wallMs(), key: null, value: Buffer.from('value') }])
      log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
      return fixture.settle()
    }
    await append()
    await append()
    log.truncateTo(1 as Offset)
    const reported: number[] = []
    log.onDurable(() => reported.push(log.durableEndOffset))
    await append()
    expect(reported.at(-1)).toBe(2)
  },
)
