import { ORDERS, PAYMENTS, PRICES, recordOf, RETENTION_MS } from '../applications/workload.ts'
import { compareAlerts, overdueAlerts } from './alerts.ts'
import type { Incident } from './alerts.ts'
import { Deliveries } from './deliveries.ts'
import { Ledger } from './ledger.ts'
import type { ReadPartition } from './ledger.ts'
import { levelOf, RESOURCE_RULE } from './levels.ts'

/** Record `n` is acknowledged at offset `n`. */
function ledgerOf(topic: string, count: number): Ledger {
  const ledger = new Ledger()
  for (let n = 0; n < count; n++) ledger.add({ client: 'java', topic, partition: 0, offset: n, n, sentMs: 0, ms: 1 })
  return ledger
}

/** `numbers` has the record at each offset, or null for a gap. */
function logOf(topic: string, numbers: readonly (number | null)[], startOffset = 0, atMs = 0): ReadPartition[] {
  const entries = numbers.flatMap((n, offset) => (n === null ? [] : [[offset, recordOf('java', topic, n)] as const]))
  return [{ topic, partition: 0, startOffset, atMs, records: new Map(entries) }]
}

describe('the ledger', () => {
  test.each([
    ['a lost record', logOf(ORDERS, [0, null, 2]), /Record 1 .* is lost/],
    ['a lost tail', logOf(ORDERS, [0, 1]), /Record 2 .* is lost/],
    ['a duplicate', logOf(ORDERS, [0, 1, 2, 2]), /unacknowledged record java-2.* at offset 3/],
    ['another record at an offset', logOf(ORDERS, [0, 7, 2]), /Record 1 .* was replaced by java-7/],
    ['early retention', logOf(ORDERS, [null, 1, 2], 1, RETENTION_MS - 1), /Record 0 .* is lost/],
    ['an old record above the log start offset', logOf(ORDERS, [0, null, 2], 0, RETENTION_MS), /Record 1 .* is lost/],
  ])('detects %s', (_name, log, problem) => {
    expect(ledgerOf(ORDERS, 3).compare(log, 3)).toEqual([expect.stringMatching(problem)])
  })

  test('detects reordered records, and two acknowledgments of one offset', () => {
    const ledger = ledgerOf(ORDERS, 2)
    ledger.add({ ...ledger.acks[1]!, offset: 0, n: 5 })
    expect(ledger.compare(logOf(ORDERS, [5, 1]), 3)).toEqual([
      expect.stringMatching(/Record 1 .* is out of order/),
      expect.stringMatching(/Record 5 .* has the same offset as Record 0/),
    ])
  })

  test('accepts expired and later records, but reports that it has not seen them', () => {
    const ledger = ledgerOf(ORDERS, 3)
    expect(ledger.compare(logOf(ORDERS, [null, 1], 1, RETENTION_MS), 2)).toEqual([])
    expect(ledger.unverified()).toEqual([expect.stringMatching(/^Record 0/), expect.stringMatching(/^Record 2/)])
  })

  // The first key ends with a value at offset 7, and the second with a tombstone at offset 15.
  test.each([
    [[7, 15], []],
    [[7], []],
    [[6, 15], [7]],
    [[7, 14], [15]],
  ])('finds that a compacted log with the offsets %j has lost %j', (kept, lost) => {
    const log = logOf(
      PRICES,
      Array.from({ length: 16 }, (_, n) => (kept.includes(n) ? n : null)),
    )
    expect(ledgerOf(PRICES, 16).compare(log, 16)).toEqual(
      lost.map((n) => expect.stringMatching(`^Record ${n} .* lost`)),
    )
  })

  test('detects half of a transaction', () => {
    expect(ledgerOf(PAYMENTS, 4).partialTransactions(logOf(PAYMENTS, [0, 1, 2]), 0)).toEqual([
      expect.stringMatching(/^Record 2 .* lacks the other record/),
    ])
  })
})

test('the deliveries must have each order, payment and balance, and nothing else', () => {
  const deliveries = new Deliveries()
  const at = (offset: number) => ({ topic: PAYMENTS, partition: 0, offset })
  for (const reader of ['java', 'librdkafka', 'kavka', 'kavka'] as const) deliveries.addRead(reader, at(0), 'java 0')
  deliveries.addRead('java', at(1), '1 java 0')
  deliveries.addRead('java', at(2), '1 java 0')
  deliveries.addRead('librdkafka', at(1), '2 java 0')
  deliveries.addRead('kavka', at(1), '1 java 0')
  deliveries.addJob({ topic: ORDERS, partition: 0, offset: 0 })
  expect(deliveries.compare([...ledgerOf(PAYMENTS, 1).acks, ...ledgerOf(ORDERS, 2).acks])).toEqual([
    expect.stringMatching(/^java read "1 java 0" at offset 1 .* and offset 2/),
    'librdkafka did not read "1 java 0"',
    expect.stringMatching(/^librdkafka read a wrong "2 java 0"/),
    expect.stringMatching(/^Record 1 .* was not delivered by the queue/),
  ])
})

test.each([
  ['its own alert', 'Down', 1_500_000, []],
  ['another alert', 'Full', 1_500_000, [/^Full fired/, /^kill did not raise Down/]],
  ['its alert, but earlier', 'Down', 900_000, [/^Down fired/, /^kill did not raise Down/]],
  ['its alert, but much later', 'Down', 3_000_000, [/^Down fired/, /^kill did not raise Down/]],
])('a lasting fault with %s', (_name, name, atMs, problems) => {
  const kill: Incident = { description: 'kill', fromMs: 1e6, toMs: 2e6, mustRaise: 'Down', mayRaise: ['Down'] }
  expect(compareAlerts([kill], [{ name, atMs, summary: '' }])).toEqual(
    problems.map((one) => expect.stringMatching(one)),
  )
})

test.each([
  ['a sawtooth', [10, 12, 14, 10, 12, 14, 10, 12, 14], true],
  ['steady growth', [10, 11, 12, 13, 14, 15, 16, 17, 18], false],
  ['no samples', [], false],
])('the level of %s', (_name, values, isLevel) => {
  const samples = values.map((value, atMs) => ({ atMs, value }))
  expect(levelOf('memory', samples, RESOURCE_RULE).isLevel).toBe(isLevel)
})

describe('a prediction of a full disk', () => {
  const name = 'KafkaDiskFillsUp'
  const full: Incident = { description: 'full-disk', fromMs: 0, toMs: 0, mustRaise: null, mayRaise: [name, 'Full'] }

  test.each([
    ['holds for an hour after its fault', full, 60, []],
    ['does not hold for an hour and a half', full, 90, [name]],
    ['does not hold after another fault', { ...full, mayRaise: [] }, 2, [name]],
  ])('%s', (_title, incident, minutes, overdue) => {
    const atMs = minutes * 60_000
    expect(overdueAlerts([incident], [name, 'Full'], atMs)).toEqual([...overdue, 'Full'])
    expect(compareAlerts([incident], [{ name, atMs, summary: '' }])).toHaveLength(overdue.length)
  })
})
