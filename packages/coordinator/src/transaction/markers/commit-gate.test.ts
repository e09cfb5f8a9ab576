import { sleep } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { CommitGate } from './commit-gate.ts'

function setUp() {
  const scheduler = new VirtualScheduler()
  const gate = new CommitGate(scheduler)
  const started: string[] = []
  const commit = (name: string): void =>
    void gate.pass(() => {
      started.push(name)
      return sleep(scheduler, 10)
    })
  return { scheduler, gate, started, commit }
}

test('a hold completes the commits in flight and delays the later ones and their responses', async () => {
  const { scheduler, gate, started, commit } = setUp()
  commit('before')
  const release = gate.hold(1_000)
  const drained = [gate.drained(5), gate.drained(50)]
  commit('during')
  void Promise.resolve(gate.afterHold('response')).then((response) => started.push(response))
  await scheduler.advance(100)
  expect([await Promise.all(drained), started]).toEqual([[false, true], ['before']])
  expect(release()).toBe(true)
  await scheduler.advance(1)
  expect(started).toEqual(['before', 'during', 'response'])
})

test('a hold ends by itself, and its late release fails without ending the next hold', async () => {
  const { scheduler, gate, started, commit } = setUp()
  const release = gate.hold(1_000)
  commit('first')
  await scheduler.advance(1_001)
  gate.hold(1_000)
  commit('second')
  expect(release()).toBe(false)
  await scheduler.advance(100)
  expect(started).toEqual(['first'])
})
