import { bytesOf } from '../../state/binary-string.ts'
import { MemoryDisk } from '../../state/memory-disk.ts'
import { CellCache } from '../../state/cell-cache.ts'
import type { StoreSpec } from '../../state/store-spec.ts'
import { type RestoredRecord, TaskState } from '../../state/task-state.ts'
import type { Windowed } from '../../types/record.ts'
import type { Serde } from '../../types/serde.ts'
import type { Forward, JoinOperator, Operator } from '../operator.ts'
import { sessionAggregate } from './session-aggregate.ts'
import { joinStoreSpecs, streamJoin } from './stream-join.ts'
import { timeWindowAggregate } from './time-window-aggregate.ts'
import { windowedStoreSpec } from './windowed-aggregate.ts'

const text: Serde<unknown> = { serialize: (value) => Buffer.from(String(value)), deserialize: String }

interface Subject {
  readonly specs: StoreSpec[]
  readonly operator: Operator | JoinOperator
}

/** Concatenates the values. The value `!` fails in an aggregate that has two values. */
function concatenation(emit: 'update' | 'close') {
  const aggregator = (_: unknown, value: unknown, aggregate: unknown): string => {
    if (value === '!' && String(aggregate).length === 2) throw new Error('bad value')
    return String(aggregate) + String(value)
  }
  return { store: 's', key: text, value: text, emit, initializer: () => '', aggregator }
}

function timeWindows(emit: 'update' | 'close', advance = 10): Subject {
  const options = { ...concatenation(emit), windows: { kind: 'time', size: 10, advance, grace: 5 } as const }
  return { specs: [windowedStoreSpec(options)], operator: timeWindowAggregate(options) }
}

function sessions(emit: 'update' | 'close'): Subject {
  const options = { ...concatenation(emit), windows: { kind: 'session', gap: 10, grace: 5 } as const }
  const merger = (_: unknown, first: unknown, second: unknown): string => String(first) + String(second)
  return { specs: [windowedStoreSpec(options)], operator: sessionAggregate({ ...options, merger }) }
}

function join(isLeft: boolean, after = 10): Subject {
  const windows = { kind: 'join', before: 10, after, grace: 5 } as const
  const options = { name: 'j', windows, isLeft, key: text, leftValue: text, rightValue: text }
  return {
    specs: Object.values(joinStoreSpecs(options)).filter((spec) => spec !== undefined),
    operator: streamJoin(options),
  }
}

/** Runs one operator. An input is `KEY VALUE TIME`, where `-` is null and a value `r…` goes to a join's right side. */
class Run {
  readonly metadata = new Map<string, number>()
  readonly changelog: [store: string, RestoredRecord][] = []
  readonly #subject: Subject
  #output: string[] = []
  #streamTime = -1
  #state!: TaskState
  #inputs!: { left: Forward; right: Forward }

  constructor(subject: Subject) {
    this.#subject = subject
    this.failOver()
  }

  failOver(): void {
    const state = new TaskState('0_0', this.#subject.specs, new MemoryDisk(), new CellCache(4096))
    for (const [store, record] of this.changelog) state.restore(store, [record])
    const dropped = (reason: string): void => void this.#output.push(reason)
    const context = {
      applicationId: 'app',
      state,
      streamTime: this.#streamTime,
      metadata: this.metadata,
      joinCounts: () => ({ matches: 0, misses: 0 }),
      dropped,
      emitResult: (_: unknown, forward: () => void) => forward(),
    }
    const created = this.#subject.operator(context, (key, value, timestamp) => {
      const windowed = typeof key === 'object' ? (key as Windowed<string> | null) : null
      const name = windowed ? `${windowed.key}@${windowed.window.start}/${windowed.window.end}` : String(key)
      this.#output.push(`${name} ${Array.isArray(value) ? value.map(String).join('+') : String(value)} ${timestamp}`)
    })
    this.#state = state
    this.#inputs = typeof created === 'function' ? { left: created, right: created } : created
  }

  pipe(line: string): string {
    const [key, value, time] = line.split(' ').map((field) => (field === '-' ? null : field))
    this.#output = []
    this.#streamTime = Math.max(this.#streamTime, Number(time))
    try {
      this.#inputs[value?.startsWith('r') ? 'right' : 'left'](key, value, Number(time))
    } catch (error) {
      this.#output.push(String(error))
    }
    for (const [store, records] of this.#state.takeChangelog()) {
      for (const { key, value, ...rest } of records)
        this.changelog.push([store, { ...rest, key: bytesOf(key), value: value === null ? null : bytesOf(value) }])
    }
    return this.#output.join(', ')
  }
}

/** Each input, with its outputs and the reasons for which it was dropped. */
const SCRIPTS: [string, Subject, Record<string, string>][] = [
  [
    'a tumbling window closes when the time reaches its end plus the grace period',
    timeWindows('update'),
    {
      'k a 9': 'k@0/10 a 9',
      'z b 14': 'z@10/20 b 14',
      'k c 1': 'k@0/10 ac 9',
      '- d 99': 'null-key',
      'k d 2': 'k@0/10 acd 9',
      'z e 15': 'z@10/20 be 15',
      'k f 2': 'late',
      'k - 17': 'k@10/20 null 17',
    },
  ],
  [
    'hopping windows never start below zero, and an exception changes none',
    timeWindows('update', 5),
    {
      'k a 7': 'k@0/10 a 7, k@5/15 a 7',
      'k b 12': 'k@5/15 ab 12, k@10/20 b 12',
      'k ! 8': 'Error: bad value',
      'k c 3': 'k@0/10 ac 7',
      'z d 15': 'z@10/20 d 15, z@15/25 d 15',
      'k e 9': 'late, k@5/15 abe 12',
    },
  ],
  [
    'closed windows are emitted once, even if the time jumps past the retention',
    timeWindows('close'),
    {
      'k a 1': '',
      'b b 2': '',
      'z c 14': '',
      'z d 15': 'b@0/10 b 2, k@0/10 a 1',
      'k e 3': 'late',
      'z f 16': '',
      'y g 1700000000000': 'z@10/20 cdf 16',
    },
  ],
  [
    'sessions merge with tombstones, and an exception keeps them',
    sessions('update'),
    {
      'k a 10': 'k@10/10 a 10',
      'k b 21': 'k@21/21 b 21',
      'k ! 15': 'Error: bad value',
      'k c 15': 'k@10/10 null 10, k@21/21 null 21, k@10/21 abc 21',
      'z d 100': 'z@100/100 d 100',
      'z e 100': 'z@100/100 de 100',
      'y f 85': 'y@85/85 f 85',
      'w g 84': 'late',
    },
  ],
  [
    'closed sessions are emitted once, even if the time jumps past the retention',
    sessions('close'),
    {
      'k a 1': '',
      'b b 1': '',
      'z c 16': '',
      'z d 17': 'b@1/1 b 1, k@1/1 a 1',
      'k e 1': 'late',
      'y f 1700000000000': 'z@16/17 cd 17',
    },
  ],
  [
    'an inner join includes both bounds and keeps duplicates',
    join(false),
    {
      'k l1 10': '',
      'k l2 10': '',
      'k r1 20': 'k l1+r1 20, k l2+r1 20',
      'k r2 21': '',
      'k l3 31': 'k l3+r2 31',
      'k - 31': 'null-value',
      '- l 31': 'null-key',
      'k l4 6': 'late',
    },
  ],
  [
    'a left join emits an unmatched record when the time exceeds its window and the grace period',
    join(true),
    {
      'k l1 10': '',
      'k l2 10': '',
      'm l3 10': '',
      '- l4 11': 'null l4+null 11',
      'm r1 12': 'm l3+r1 12',
      'z r2 25': '',
      'z r3 26': 'k l1+null 10, k l2+null 10',
      'y l5 16': '',
      'x l6 15': 'x l6+null 15',
      'q r4 100': 'y l5+null 16',
    },
  ],
  [
    'as in Java, unmatched records wait for the newest one that the previous scan saw',
    join(true),
    { 'a l 0': '', 'b l 5': '', 'c l 8': '', 'z r 16': 'a l+null 0', 'z r 23': '', 'z r 24': 'b l+null 5, c l+null 8' },
  ],
]

describe.each(SCRIPTS)('%s', (_, subject, script) => {
  test.each([false, true])('with a failover after each record: %s', (failsOver) => {
    const run = new Run(subject)
    const outputs = Object.keys(script).map((line) => {
      if (failsOver) run.failOver()
      return [line, run.pipe(line)]
    })
    expect(Object.fromEntries(outputs)).toEqual(script)
  })
})

test('as in Java, a right record releases unmatched records by the longer bound of an asymmetric window', () => {
  const run = new Run(join(true, 2))
  const outputs = ['k l 10', 'z r 25', 'z r 26', 'y l 30', 'x l 38'].map((line) => run.pipe(line))
  expect(outputs).toEqual(['', '', 'k l+null 10', '', 'y l+null 30'])
})

test("a window stays closed after a commit by Java, which has only the task's stream time", () => {
  const run = new Run(timeWindows('update'))
  run.pipe('z a 15')
  run.metadata.clear()
  run.failOver()
  expect(run.pipe('k b 9')).toBe('late')
})

test.each([
  [
    timeWindows('update'),
    ['k a 9', 'k b 1'],
    ['s 6b000000000000000000000000 61 9', 's 6b000000000000000000000000 6162 9'],
  ],
  [
    sessions('update'),
    ['k a 30', 'k b 20'],
    [
      's 6b000000000000001e000000000000001e 61 30',
      's 6b000000000000001e000000000000001e - 20',
      's 6b000000000000001e0000000000000014 6162 20',
    ],
  ],
  [
    join(true),
    ['k l 10', 'z r 26'],
    [
      'j-this-join-store 6b000000000000000a00000001 6c 10',
      'j-left-shared-join-store 000000000000000a016b 010000000100000002016c 10',
      'j-outer-other-join-store 7a000000000000001a00000001 72 26',
      'j-left-shared-join-store 000000000000000a016b - 26',
    ],
  ],
])("changelog records have Java's bytes and timestamps (%#)", (subject, lines, expected) => {
  const run = new Run(subject)
  for (const line of lines) run.pipe(line)
  const records = run.changelog.map(
    ([store, { key, value, timestamp }]) =>
      `${store} ${key?.toString('hex')} ${value?.toString('hex') ?? '-'} ${timestamp}`,
  )
  expect(records).toEqual(expected)
})
