import type { ConsumerRecord } from '@kavka/client'
import { PrintedRecords } from './printed-records.ts'

const records = (...offsets: number[]): ConsumerRecord[] => offsets.map((offset) => ({ offset }) as ConsumerRecord)

/** The reader exits 10 ms after it has received `linesWanted` lines, as `head` does. */
function pipeTo(linesWanted: number) {
  const state = { nowMs: 0, exitMs: Infinity, lines: [] as number[], commits: 0 }
  const printed = new PrintedRecords(
    { confirmsReader: true },
    {
      print: (batch) => {
        if (state.nowMs >= state.exitMs) return Promise.resolve(false)
        state.lines.push(...batch.map(({ offset }) => offset))
        if (state.lines.length >= linesWanted) state.exitMs = Math.min(state.exitMs, state.nowMs + 10)
        return Promise.resolve(true)
      },
      commit: () => {
        state.commits++
        return Promise.resolve()
      },
      monotonicMs: () => state.nowMs,
      pause: (delayMs) => Promise.resolve(void (state.nowMs += delayMs)),
    },
  )
  return { state, printed }
}

test('nothing is committed if the reader exits before the end', async () => {
  const { state, printed } = pipeTo(1)
  expect([await printed.add(records(0, 1, 2)), await printed.add(records(3, 4)), await printed.flush()]).toEqual([
    true,
    true,
    false,
  ])
  expect(state.commits).toBe(0)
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

test('a single record is printed and committed without delay', async () => {
  const { state, printed } = pipeTo(1)
  await printed.add(records(0))
  expect(state).toMatchObject({ nowMs: 0, lines: [0], commits: 1 })
})
