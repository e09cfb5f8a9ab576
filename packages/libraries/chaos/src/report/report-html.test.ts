import { KAVKA_VERSION } from '@kavka/kernel'
import { resultOf } from '../checkers/checker.ts'
import type { ChaosResult } from '../run/chaos-result.ts'
import { faultColor, nodeColor } from './colors.ts'
import { reportHtml } from './report-html.ts'

function pageOf(nemeses: readonly string[], more: Partial<ChaosResult> = {}): string {
  const times = { fromMs: 0, healedMs: 1, inSyncMs: 2, recoveredMs: 3 }
  const fault = { names: [], reach: 'minority', description: '', isRecovered: true, ...times } as const
  const faults = nemeses.map((nemesis) => ({ ...fault, nemesis }))
  const run = {
    seed: 1,
    startedMs: 0,
    endedMs: 1000,
    history: [],
    stalls: [],
    results: [],
    obstacles: [],
    isReadBack: true,
  }
  return reportHtml({ ...run, errors: new Map(), faults, ...more }, 'plan', Date.UTC(2027, 0, 3, 18, 50))
}

test.each(['pause', 'restart', 'slow-disk'])('%s has the same color whichever other faults ran', (name) => {
  const colorIn = (page: string) => /<g><title>1\. [^]*?fill="(.*?)"/.exec(page)![1]
  expect(colorIn(pageOf([name, 'kill', 'clock']))).toBe(colorIn(pageOf([name])))
})

test('faults and nodes have different hues', () => {
  for (const name of ['kill', 'pause', 'restart', ...Array.from({ length: 50 }, (_, index) => `fault-${index}`)]) {
    const hue = Number(/\d+/.exec(faultColor(name)))
    expect(hue < 60 || hue > 270).toBe(true)
  }
  // These hues have more red than green.
  for (let nodeId = 0; nodeId < 10; nodeId++) {
    const [red, green] = Buffer.from(nodeColor(nodeId).slice(1), 'hex')
    expect(red).toBeLessThan(green!)
  }
})

test('shows the date and the version', () => {
  expect(pageOf([])).toContain(`2027-01-03 18:50 UTC · Kavka ${KAVKA_VERSION}`)
})

test.each([
  [{ results: [resultOf('poll-skip', ['a']), resultOf('unseen', ['b'])] }, /unseen[^]*log\.dirs[^]*poll-skip/],
  [{ results: [resultOf('K-AVAIL', ['42 s'])] }, /three controllers[^]*42 s/],
  [{ results: [resultOf('K-EPOCH', ['a'])] }, /Report it/],
  [{ obstacles: ['first', 'node 2 is down'] }, /node 2 is down/],
])('the most serious failure and its fix precede the tables: %j', (more, expected) => {
  expect(pageOf(['kill'], more).split('<h2>Records')[0]).toMatch(expected)
})
