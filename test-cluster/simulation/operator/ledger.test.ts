import { Ledger, Lineage } from './ledger.ts'
import type { Ack } from './ledger.ts'

test.each([
  { partition: 0, base: 3, createdMs: 90, isTrimmed: true, firstUntrimmed: undefined },
  { partition: 0, base: 4, createdMs: 90, isTrimmed: false, firstUntrimmed: 5 },
  { partition: 0, base: 5, createdMs: 90, isTrimmed: false, firstUntrimmed: undefined },
  { partition: 1, base: 3, createdMs: 90, isTrimmed: false, firstUntrimmed: undefined },
  { partition: 0, base: 3, createdMs: 110, isTrimmed: false, firstUntrimmed: undefined },
])('a trim covers a later acknowledgment only if it can have removed the batch: %j', (expected) => {
  const { partition, base, createdMs, isTrimmed, firstUntrimmed } = expected
  const lineage = new Lineage(0)
  lineage.requestTrim(0, 5).endedMs = 100
  const batch = new Ledger().newBatch({ topic: 't', partition }, 2, { transaction: null, timestamp: 0 }, createdMs)
  const ack: Ack = { batch, lineage, base, atMs: 200, claim: 'served', isTrimmed: false }
  lineage.add(ack)
  expect([ack.isTrimmed, ack.firstUntrimmed]).toEqual([isTrimmed, firstUntrimmed])
})
