/**
 * Situations whose true cause is known. Each is measured as the console, Prometheus and a single command would. At no
 * time may the verdict name another cause than the true one.
 */
import type { LagCause } from '@kavka/protocol'
import { ModeledGroup } from '../../testing/modeled-group.ts'
import type { ModeledPartition } from '../../testing/modeled-group.ts'
import { diagnoseGroup } from './diagnose-group.ts'
import { LagHistory } from './lag-history.ts'

type Cause = LagCause | 'none'
/** One second of one partition. */
type Step = (partition: ModeledPartition, second: number, index: number, group: ModeledGroup) => unknown

const SECONDS = 480
/** The second at which most faults begin. */
const FAULT = 90
const OTHER_READER = { clientId: 'app', host: 'h', isReadCommitted: false, isAtEnd: true, idleMs: 0, repeat: null }

const keepUp: Step = (one) => one.produce(5).prefetch().process().commit()
const commitEvery =
  (interval: number, phase = 0): Step =>
  (one, second, index) => {
    one.produce(5).prefetch().process()
    if ((second + phase * index) % interval === 0) one.commit()
  }
const thenOnAll =
  (fault: Step): Step =>
  (one, second, ...rest) =>
    (second < FAULT ? keepUp : fault)(one, second, ...rest)
const thenOnFirst = (fault: Step): Step =>
  thenOnAll((one, second, index, group) => (index === 0 ? fault : keepUp)(one, second, index, group))
const stop = (one: ModeledPartition, group: ModeledGroup): void => {
  if (group.memberCount > 0) group.rebalance('member-left')
  group.memberCount = 0
  one.fetched = null
}
const start = (group: ModeledGroup): void => {
  if (group.memberCount === 0) group.rebalance('member-joined')
  group.memberCount = 1
}
const withOtherGroup =
  (step: Step): Step =>
  (one, ...rest) => {
    step(one, ...rest)
    one.otherReaders = [{ ...OTHER_READER, offset: one.end }]
  }
const manual =
  (step: Step): Step =>
  (one, second, index, group) => {
    group.memberCount = 0
    step(one, second, index, group)
  }

/** Groups that keep up. With frequent measurements, they are never diagnosed once their rhythm is known. */
const HEALTHY: Record<string, Step> = {
  'a commit after every poll': keepUp,
  'automatic commits every 5 s': commitEvery(5),
  'Kafka Streams, which commits every 30 s': commitEvery(30),
  'a Connect sink, which commits every 60 s': commitEvery(60),
  'members that commit every 60 s at different times': commitEvery(60, 20),
  'a sink that commits every 2 min': commitEvery(120),
  'a periodic committer on a quiet topic': (one, second, index) => {
    one
      .produce(Number(second % (37 + index) === 0))
      .prefetch()
      .process()
    if (second % 60 === 0 && one.processed > one.committed!) one.commit()
  },
  'an idle topic': (one) => one.prefetch(),
  'a backfill with old timestamps': (one, second) => {
    one.produce(5, 1_000).prefetch().process()
    if (second % 5 === 1) one.commit()
  },
  'timestamps in the future': (one, second) => {
    one
      .produce(5, one.nowMs + 3_000_000)
      .prefetch()
      .process()
    if (second % 5 === 0) one.commit()
  },
  'manual assignment': manual(commitEvery(5)),
  'manual assignment with a commit every 60 s': manual(commitEvery(60)),
  'short transactions': (one, second) => {
    one.isReadCommitted = true
    one.openFrom = second % 4 === 0 ? null : (one.openFrom ?? one.end)
    one.produce(5).prefetch().process().commit()
  },
  'only markers and aborted records after the commit': (one, second) => {
    one.produce(Number(second === 1) * 10).prefetch()
    one.position = { timestampMs: -1, nextRecordOffset: null, records: 0 }
  },
  'a stopped group whose records retention has deleted': (one, second, _, group) => {
    stop(one, group)
    one.logStart = one.produce(Number(second === 1) * 10).end
  },
  'an open transaction and a read_uncommitted consumer': (one, ...rest) => {
    one.openFrom = 0
    commitEvery(30)(one, ...rest)
  },
  'a rolling restart of the consumers': (one, second, index, group) => {
    if (index === 0 && second % 20 === 0) group.rebalance(second % 40 === 0 ? 'member-left' : 'member-joined')
    commitEvery(30)(one, second, index, group)
    if (second % 20 === 0) one.commit()
  },
  'a throttled client that keeps up': (one, ...rest) => {
    one.overrides = { throttledClientId: 'app' }
    commitEvery(5)(one, ...rest)
  },
}

/** The last verdict with frequent measurements, and the other true causes that may appear on the way. */
const LAGGING: Record<string, readonly [Step, last: Cause, ...earlier: Cause[]]> = {
  'stopped consumers': [thenOnAll((one, _s, _i, group) => stop(one.produce(5), group)), 'no-members'],
  'stopped consumers beside another group': [
    withOtherGroup(thenOnAll((one, _s, _i, group) => stop(one.produce(5), group))),
    'no-members',
  ],
  'a stopped consumer with manual assignment': [
    manual(thenOnAll((one) => (one.produce(5).fetched = null))),
    'no-members',
  ],
  'the same beside another group': [
    withOtherGroup(manual(thenOnAll((one) => (one.produce(5).fetched = null)))),
    'unknown',
  ],
  'a batch job that runs every 3 min': [
    (one, second, _, group) => {
      one.produce(5)
      if (second % 180 >= 30) return stop(one, group)
      start(group)
      one.prefetch().process(40).commit()
    },
    'no-members',
  ],
  'a restart after an outage': [
    thenOnAll((one, second, _, group) => {
      one.produce(5)
      if (second < 300) return stop(one, group)
      start(group)
      one.process(8).commit()
    }),
    'none',
    'no-members',
  ],
  'a burst of writes': [
    thenOnAll((one, second) =>
      one
        .produce(second === FAULT ? 9_000 : 5)
        .process(20)
        .commit(),
    ),
    'none',
  ],
  'a seek to the start': [
    (one, second) => {
      if (second === 300) one.processed = 0
      one.produce(5).process(8).commit()
    },
    'none',
  ],
  'a backlog that is drained one partition at a time': [
    thenOnAll((one, second, index, { partitions }) => {
      one.produce(second === FAULT ? 3_000 : 1).prefetch()
      const current = partitions.findIndex(({ end, processed }) => end - processed > 50)
      if (current < 0 || index <= current) one.process(index === current ? 20 : 1).commit()
    }),
    'none',
  ],
  'slow consumers': [thenOnAll((one) => one.produce(5).process(3).commit()), 'slow-consumers'],
  'slow consumers with a large buffer': [
    thenOnAll((one) => one.produce(5).prefetch().process(3).commit()),
    'slow-consumers',
  ],
  'slow consumers that commit every 30 s': [
    (one, second) => (second % 30 === 0 ? one.produce(5).process(2).commit() : one.produce(5).process(2)),
    'slow-consumers',
  ],
  'one hot partition': [thenOnFirst((one) => one.produce(20).prefetch().process(5).commit()), 'slow-consumers'],
  'consumers that stay a minute behind on purpose': [
    (one, second) =>
      one
        .produce(5)
        .process(second > 60 ? 5 : 0)
        .commit(),
    'unknown',
  ],
  'a poison record that is fetched again and again': [thenOnFirst((one) => one.produce(5).retry()), 'stuck-partition'],
  'a poison record that blocks one member': [thenOnFirst((one) => one.produce(5).prefetch()), 'stuck-partition'],
  'a poison record that blocks the only member': [thenOnAll((one) => one.produce(5).prefetch()), 'stuck-partition'],
  'a paused partition': [thenOnFirst((one) => one.produce(5).commit()), 'unknown'],
  'a paused partition beside another group': [withOtherGroup(thenOnFirst((one) => one.produce(5))), 'unknown'],
  'a paused partition beside a group that retries the same record': [
    thenOnFirst((one, second) => {
      const repeat = { offset: one.committed!, count: second - FAULT, spanMs: (second - FAULT) * 1_000, idleMs: 0 }
      one.produce(5).otherReaders = [{ ...OTHER_READER, offset: repeat.offset, isAtEnd: false, repeat }]
    }),
    'unknown',
  ],
  'a commit of the last offset instead of the next': [
    (one, second) =>
      second < FAULT
        ? one
            .produce(1)
            .prefetch()
            .process()
            .commit(one.processed - 1)
        : one.prefetch(),
    'unknown',
  ],
  'a consumer that stores its offsets elsewhere': [
    (one) => (one.produce(5).prefetch().process().committed = null),
    'unknown',
  ],
  'retention that deletes records of a blocked member': [
    thenOnAll((one) => (one.logStart = Math.max(0, one.produce(5).end - 500))),
    'offset-out-of-range',
  ],
  'a committed offset beyond the end': [
    (one, second) => (second === 1 ? one.commit(1_000_000) : one.produce(5)),
    'offset-out-of-range',
  ],
  'a poison record before the first commit, on a quiet topic': [
    (one, second) => {
      one
        .produce(second === 1 ? 500 : 0)
        .commit(0)
        .retry()
      one.overrides = { isCommitted: false, commitMs: null, offset: one.end }
      one.position = { records: 0 }
    },
    'stuck-partition',
  ],
  'a member that crashes and restarts': [
    thenOnAll((one, second, _, group) => {
      one.produce(5)
      if (second % 10 >= 5) return stop(one, group)
      start(group)
      one.prefetch()
    }),
    'rebalance-loop',
    'no-members',
  ],
  'an open transaction': [
    (one, second, index, group) => {
      one.isReadCommitted = true
      if (second === FAULT && index === 0) one.openFrom = one.end
      commitEvery(30)(one, second, index, group)
    },
    'open-transaction',
  ],
  'a quota': [
    thenOnAll((one, second) => {
      one.overrides = { throttledClientId: second % 10 < 8 ? 'app' : null }
      one.produce(5).process(2).commit()
    }),
    'quota',
  ],
  'members that exceed max.poll.interval.ms': [
    thenOnAll((one, second, index, group) => {
      if (index === 0 && second % 30 === 0) group.rebalance('member-left')
      if (index === 0 && second % 30 === 1) group.rebalance('member-joined')
      one.produce(5).prefetch()
    }),
    'rebalance-loop',
  ],
  'slow consumers that are scaled up in steps': [
    thenOnAll((one, second, index, group) => {
      if (index === 0 && second % 60 === 10) group.rebalance('member-joined')
      one.produce(5).process(3).commit()
    }),
    'slow-consumers',
  ],
  'an offline partition': [
    thenOnFirst((one) => Object.assign(one, { position: null, overrides: { hasLeader: false } })),
    'partition-unavailable',
  ],
  'a corrupt log': [
    thenOnFirst((one) => (one.produce(5).position = { corruptOffset: one.committed })),
    'partition-unavailable',
  ],
  'a leader that does not report': [thenOnFirst((one) => (one.position = null)), 'unknown'],
  '__consumer_offsets under min ISR': [
    thenOnAll((one, _s, _i, group) => {
      group.acceptsCommits = false
      one.produce(5).prefetch().process()
    }),
    'commits-failing',
  ],
  'a topic that the group has left': [
    thenOnFirst((one) => (one.produce(5).overrides = { isSubscribed: false })),
    'not-subscribed',
  ],
  'delayed jobs in a share group': [
    (one) => Object.assign(one.produce(5), { fetched: null, position: { inFlight: 0 }, overrides: { commitMs: null } }),
    'unknown',
  ],
  'jobs that keep failing in a share group': [
    (one) => {
      const failing = { count: 2, firstOffset: 0, deliveryCount: 7, blocksNewRecords: false }
      Object.assign(one.produce(5), {
        fetched: null,
        position: { inFlight: 2, failing },
        overrides: { commitMs: null },
      })
    },
    'failing-records',
  ],
  'dead-letter records after a redrive': [
    manual((one, _s, _i, group) => {
      group.id = 'redrive.orders'
      one.produce(1).fetched = null
    }),
    'awaiting-redrive',
  ],
}

/** Returns the verdicts of measurements every `interval` seconds. A coordinator forgets its history every `memory`. */
function run(step: Step, interval: number, memory = Infinity) {
  const group = new ModeledGroup()
  const verdicts = []
  let history = new LagHistory()
  for (let second = 1; second <= SECONDS; second++) {
    group.advanceTo(second)
    for (const [index, one] of group.partitions.entries()) step(one, second, index, group)
    if (second % memory === 0) history = new LagHistory()
    if (second % interval === interval - 1)
      verdicts.push(diagnoseGroup(history.observe(group.measure(), 50), () => 'payer'))
  }
  return verdicts
}

const causesOf = (verdicts: ReturnType<typeof run>): Cause[] => [
  ...new Set(verdicts.map((one) => one?.cause ?? 'none')),
]
const everyWay = (step: Step) => [run(step, 3), run(step, 15), run(step, 61), run(step, 7, 100), run(step, 13, 1)]

test.each(Object.entries(HEALTHY))('healthy: %s', (_, step) => {
  const all = everyWay(step)
  expect(causesOf(all.flat()).filter((cause) => cause !== 'none' && cause !== 'unknown')).toEqual([])
  expect(causesOf(all[0]!.slice(-60))).toEqual(['none'])
})

test.each(Object.entries(LAGGING))('lagging: %s', (_, [step, last, ...earlier]) => {
  const all = everyWay(step)
  expect(causesOf(all.flat()).filter((cause) => !['none', 'unknown', last, ...earlier].includes(cause))).toEqual([])
  expect(causesOf(all[0]!.slice(-1))).toEqual([last])
  // A single measurement may not know the cause, but it must not call the group healthy.
  if (last !== 'none') expect(all[4]!.at(-1)).not.toBeNull()
})

test('a crash loop keeps its verdict while the member is absent', () => {
  const verdicts = run(LAGGING['a member that crashes and restarts']![0], 3)
  expect(causesOf(verdicts.slice(-60))).toEqual(['rebalance-loop'])
})

/** One record per second, and a commit every 5 s. */
const atPace =
  (pace: number, backlog = 0, aheadMs = 0): Step =>
  (one, second) => {
    one.produce(second === 1 ? backlog + 1 : 1, one.nowMs + aheadMs).prefetch()
    one.process(Math.floor(second * pace) - Math.floor((second - 1) * pace))
    if (second % 5 === 0) one.commit()
  }

test.each<[string, Cause, Step]>([
  ['slow consumers', 'slow-consumers', atPace(0.5)],
  ['slow consumers of records with future timestamps', 'slow-consumers', atPace(0.3, 0, 3_000_000)],
  ['consumers that catch up', 'none', atPace(1.7, 500)],
])('the verdict for %s does not alternate between automatic commits', (_, cause, step) => {
  for (const interval of [2, 3, 4]) expect(causesOf(run(step, interval).slice(-90))).toEqual([cause])
})

test('a consumer that prefetches before each retry is stuck as soon as the retries show it', () => {
  const verdicts = run((one) => one.produce(1).commit(0).retry().prefetch(), 3)
  expect(causesOf(verdicts.slice(7))).toEqual(['stuck-partition'])
})

test.each([30, 60])('a consumer that commits every %d s is healthy from the first measurement', (interval) => {
  expect(causesOf(everyWay(commitEvery(interval)).flat())).toEqual(['none'])
})

test('verdicts name their evidence', () => {
  const last = (name: string) => run(LAGGING[name]![0], 15).at(-1)!
  expect(last('an open transaction')).toMatchObject({
    transactionalId: 'payer',
    summary: expect.stringContaining('payer'),
  })
  expect(last('a paused partition').evidence).toContainEqual(expect.stringContaining('has not fetched the partition'))
  expect(last('dead-letter records after a redrive').advice).toContain('Keep this group')
})

test('the history yields rates and a trend in bounded memory', () => {
  const [group, history] = [new ModeledGroup(), new LagHistory()]
  let evidence
  for (let second = 0; second <= 100; second += 2) {
    group.advanceTo(second)
    group.partitions[0]!.produce(40).process(10).commit()
    evidence = history.observe(group.measure(), 10)
  }
  expect(history.rates(evidence!.partitions)).toEqual({ trend: 'growing', consumedPerSec: 5, producedPerSec: 20 })
  expect(history.lags(() => true)).toHaveLength(10)
})
