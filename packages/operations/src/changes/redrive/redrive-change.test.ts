import { redriveChange } from './redrive-change.ts'
import type { RedriveClients } from './redrive.ts'

test.each([
  [undefined, 'to topic jobs, where every group receives them: audit, workers.'],
  ['retries', 'to topic retries, where every group receives them.'],
])('a redrive to %s names the groups that receive the records', (to, text) => {
  const readers = ['audit', 'workers'].map((group) => ({ topic: 'jobs', group, type: 'share', lag: 0 }))
  const tallies = [{ group: 'workers', source: 'jobs', count: 1, redriven: 0 }]
  const { effects } = redriveChange.plan(
    { topic: 'dlq', to, clients: {} as RedriveClients },
    { targets: [], until: [1], tallies, redrivenGroups: [], readers: { readers, unknown: [] } },
  )
  expect(effects[0]!.text).toContain(text)
})
