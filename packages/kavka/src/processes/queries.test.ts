import { VirtualScheduler } from '@kavka/testkit'
import { inParts } from './merged-metrics.ts'
import { Queries } from './queries.ts'

const TEXT = 'thing{a="🐦"} 1\n'.repeat(10_000)

test.each([
  ['arrives in parts of whole lines', false],
  ['is null if it fails after its first parts', true],
])('a long answer %s', async (_, fails) => {
  async function* parts() {
    yield* inParts(TEXT)
    if (fails) throw new Error('broken')
  }
  const deps = { scheduler: new VirtualScheduler(), answer: () => Promise.resolve(parts()) }
  const child: Queries = new Queries({ ...deps, send: (message) => supervisor.receive(message) })
  const supervisor = new Queries({ ...deps, send: (message) => child.receive(message) })
  const received = await supervisor.askInParts('metrics', 1_000)
  expect(received?.join('')).toBe(fails ? undefined : TEXT)
  expect(received?.map((part) => part.slice(-1))).toEqual(fails ? undefined : ['\n', '\n', '\n', ''])
})
