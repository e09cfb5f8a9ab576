import { advanced, isSelected, progressOf, storedForm } from './progress.ts'

/** Each letter is the group of one dead-letter record. */
function redriven(log: string, runs: readonly string[], initial?: { offset: number; metadata: string }) {
  let stored = initial
  const sent = runs.map((run) => {
    const group = run === '*' ? undefined : run
    let progress = progressOf(stored, 0)
    const offsets = []
    for (let offset = progress.offset; offset < log.length; offset++) {
      const headers = Object.entries({ topic: 'jobs', partition: '0', offset: '0', group: log[offset]! })
      const record = {
        offset,
        headers: headers.map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(value) })),
      }
      const isSent = isSelected(progress, record, { group })
      if (isSent) offsets.push(offset)
      progress = advanced(progress, record, isSent, group)
    }
    stored = storedForm(progress)
    return offsets.join('')
  })
  return { sent, offset: stored!.offset }
}

test.each([
  ['abab', ['a'], ['02'], 1],
  ['abab', ['b', 'b'], ['13', ''], 0],
  ['abab', ['b', 'a', '*'], ['13', '02', ''], 4],
  ['abcab', ['b', '*', 'a'], ['14', '023', ''], 5],
  ['aaa', ['a'], ['012'], 3],
])('the records %s are sent once by the runs %j', (log, runs, sent, offset) => {
  expect(redriven(log, runs)).toEqual({ sent, offset })
})

test('an offset without metadata covers every group', () => {
  expect(redriven('abab', ['a', 'b'], { offset: 2, metadata: '' })).toEqual({ sent: ['2', '3'], offset: 4 })
})

test('the metadata of another offset is ignored', () => {
  const { metadata } = storedForm({ offset: 3, groups: new Map([['a', 9]]), isHeld: false })
  expect(redriven('abab', ['a'], { offset: 0, metadata }).sent).toEqual(['02'])
})
