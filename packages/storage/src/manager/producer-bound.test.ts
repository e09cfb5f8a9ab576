import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch, Offset } from '@kavka/protocol'
import type { PartitionLog } from '../partition-log.ts'
import { LogFixture, TOPIC_ID } from '../testing/log-fixture.ts'
import { boundProducers } from './producer-bound.ts'
import type { RemembersProducers } from './producer-bound.ts'

const EPOCH = 0 as LeaderEpoch

test('evicts from the partitions with the most producers first', () => {
  const kept: number[] = []
  const log = (producerCount: number): RemembersProducers => ({
    producerCount,
    keepProducers: (count) => void kept.push(count),
  })
  boundProducers([log(5), log(400), log(300), log(50)], 755)
  expect(kept).toEqual([])
  boundProducers([log(5), log(400), log(300), log(50)], 500)
  expect(kept).toEqual([197, 197])
})

test('a flood of producer IDs is bounded and does not break deduplication in other partitions', async () => {
  const fixture = new LogFixture({ manager: { producersMax: 1_000 } })
  const flooded = await fixture.log()
  const quiet = fixture.manager.getOrCreate({ topic: 'quiet', partition: 0 }, TOPIC_ID, fixture.config)
  if (!quiet.ok) throw new Error(quiet.error.message)
  const write = (log: PartitionLog, producerId: number, baseSequence = 0): unknown =>
    log.appendAsLeader(
      buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: null }], {
        producerId,
        producerEpoch: 0,
        baseSequence,
      }),
      EPOCH,
      'client',
    )
  write(quiet.value, 1)
  for (let producerId = 10; producerId < 5_000; producerId++) {
    if (producerId % 100 === 0) write(flooded, 2, producerId / 100 - 1)
    write(flooded, producerId)
    if (producerId % 500 === 0) await fixture.scheduler.advance(1_000)
  }
  await fixture.scheduler.advance(1_000)
  expect([flooded.producerCount, quiet.value.producerCount]).toEqual([899, 1])
  expect([write(quiet.value, 1), write(flooded, 2, 48)]).toMatchObject([{ kind: 'duplicate' }, { kind: 'duplicate' }])
})

test.each(['a kill', 'a truncation', 'a burst'])('the bound holds after %s, before any timer runs', async (event) => {
  const fixture = new LogFixture({ manager: { producersMax: 200 } })
  let log = await fixture.log()
  const write = (producerId: number, baseSequence = 0, transactional = false): unknown => {
    const producer = { producerId, producerEpoch: 0, baseSequence, transactional }
    const batch = buildBatch([{ timestamp: 1_700_000_400_000, key: null, value: null }], producer)
    return log.appendAsLeader(batch, EPOCH, 'client')
  }
  write(1, 0, true)
  for (let producerId = 10; producerId < 2_000; producerId++) {
    if (producerId % 100 === 0) write(2, producerId / 100 - 1)
    write(producerId)
  }
  await fixture.settle()
  if (event === 'a truncation') log.truncateTo((log.logEndOffset - 1) as Offset)
  if (event === 'a kill') {
    fixture.kill()
    await fixture.open()
    log = await fixture.log()
  }
  expect(log.producerCount).toBeLessThanOrEqual(252)
  expect(log.hasOpenTransaction(1, 0)).toBe(true)
  expect([write(2, 18), write(1_830)]).toMatchObject([{ kind: 'duplicate' }, { kind: 'duplicate' }])
})
