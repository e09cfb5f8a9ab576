import type { ConsumerRecord } from '@kavka/client'
import { PrintedRecords } from './printed-records.ts'

const records = (...offsets: number[]): ConsumerRecord[] => offsets.map((offset) => ({ offset }) as ConsumerRecord)

/** The reader takes `linesRead` lines from the pipe, and exits 10 ms after it has used `linesUsed` of them. */
function pipeTo(linesUsed: number, linesRead = Infinity) {
  const state = { nowMs: 0, exitMs: Infinity, lines: [] as number[], commits: 0 }
  const printed = new PrintedRecords({
    output: {
      write: (batch) => {
        if (state.nowMs >= state.exitMs) return Promise.resolve(false)
        state.lines.push(...batch.map(({ offset }) => offset))
        if (state.lines.length >= linesUsed) state.exitMs = Math.min(state.exitMs, state.nowMs + 10)
        return Promise.resolve(true)
      },
      drained: () => Promise.resolve(state.lines.length <= linesRead),
    },
    commit: () => {
      state.commits++
      return Promise.resolve()
    },
    monotonicMs: () => state.nowMs,
    pause: (delayMs) => Promise.resolve(void (state.nowMs += delayMs)),
  })
  return { state, printed }
}

test.each([
  ['takes everything and uses one line', pipeTo(1)],
  ['leaves lines in the pipe', pipeTo(Infinity, 2)],
  ['leaves only the last line', pipeTo(Infinity, 4)],
])('nothing is committed if the reader %s', async (_, { state, printed }) => {
  const results = [await printed.add(records(0, 1, 2)), await printed.add(records(3, 4)), await printed.flush()]
  expect([results, state.commits]).toEqual([[true, true, false], 0])
})

test('a reader that stays gets all records in order, with periodic commits', async () => {
  const { state, printed } = pipeTo(Infinity)
  await printed.add(records(0, 1))
  state.nowMs += 5_000
  await printed.add(records(2))
  expect(state).toMatchObject({ lines: [0, 1, 2], commits: 1 })
  await printed.add(records(3, 4))
  await printed.flush()
  expect(state).toMatchObject({ lines: [0, 1, 2, 3, 4], commits: 2 })
})

test.each([
  [1, 1],
  [0, 0],
])('a single record is printed without delay; a reader of %i lines causes %i commits', async (linesRead, commits) => {
  const { state, printed } = pipeTo(1, linesRead)
  await printed.add(records(0))
  expect(state).toMatchObject({ nowMs: 0, lines: [0], commits })
})

test('records that a filter has removed are committed at intervals, and after the held record', async () => {
  const { state, printed } = pipeTo(Infinity)
  await printed.add(records(0, 1))
  await printed.add([])
  expect(state).toMatchObject({ lines: [0], commits: 0 })
  state.nowMs += 5_000
  await printed.add([])
  await printed.flush()
  expect(state).toMatchObject({ lines: [0, 1], commits: 1 })
})
