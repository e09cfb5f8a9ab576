/** Checks that no request holds the event loop, and that the cost of each grows only in proportion to its size. */
import { apis, ErrorCode, errorCodesIn } from '@kavka/protocol'
import { casesOf } from './api-cases.ts'
import { clusterCases } from './cluster-cases.ts'
import { entryCases } from './entry-cases.ts'
import { httpCasesOf } from './http-cases.ts'
import { ALLOW_READ, LargeState, times, TOPIC_RESOURCE } from './large-state.ts'
import { ATTEMPTS_MAX, judge, measure } from './sweep-case.ts'
import type { SweepCase } from './sweep-case.ts'
import { tickProblem } from './tick-bound.ts'

const SIZE = Number(process.env['SWEEP_SIZE'] ?? 4_000)
/** Only a hang exceeds this. The nodes' own timeouts count CPU time. */
const TIMEOUT_MS = 900_000
const states = { small: new LargeState(SIZE / 10), large: new LargeState(SIZE) }

async function problemsOf(cases: readonly SweepCase[]): Promise<string[]> {
  const found: string[] = []
  for (const one of cases) {
    const problems = await judge(one, states).catch((error: Error) => [error.message])
    found.push(...problems.map((problem) => `${one.name}: ${problem}`))
  }
  return found
}

beforeAll(async () => {
  for (const state of Object.values(states)) await state.cluster.loop.run(state.build())
}, TIMEOUT_MS)

test.each([...apis.values()].filter(({ listeners }) => listeners.includes('broker')))(
  '$name',
  async (api) => expect(await problemsOf(casesOf(api))).toEqual([]),
  TIMEOUT_MS,
)

test('the HTTP routes', async () => expect(await problemsOf(await httpCasesOf(states.small))).toEqual([]), TIMEOUT_MS)

test.each([...entryCases, ...clusterCases])(
  '$name',
  async (one) => expect(await problemsOf([one])).toEqual([]),
  TIMEOUT_MS,
)

test(
  'a request that changes more than 50,000 resources is rejected, and changes nothing',
  async () => {
    const { cluster } = states.small
    const before = cluster.image
    const names = times(50_001, (index) => `topic-${index}`)
    const acl = { ...ALLOW_READ, resourceType: TOPIC_RESOURCE, principal: 'User:new' }
    const configs = [{ name: 'retention.ms', value: '1' }]
    const resources = names.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configs }))
    for (const send of [
      () => cluster.send('DeleteTopics', { topics: names.map((name) => ({ name })) }),
      () => cluster.send('CreateAcls', { creations: names.map((resourceName) => ({ ...acl, resourceName })) }),
      () => cluster.send('IncrementalAlterConfigs', { resources }),
    ]) {
      const response = await cluster.loop.run<object>(send())
      expect(errorCodesIn(response)).toEqual(names.map(() => ErrorCode.POLICY_VIOLATION))
      expect(JSON.stringify(response).slice(0, 300)).toContain('has 50001 entries, and the limit is 50000')
    }
    expect(cluster.image.topics).toBe(before.topics)
    expect(cluster.image.acls).toBe(before.acls)
    expect(cluster.image.configs).toBe(before.configs)
  },
  TIMEOUT_MS,
)

test(
  'a request with more than a million entries is rejected before they are decoded',
  async () => {
    const { cluster } = states.small
    const coordinatorKeys = times(1_000_001, () => 'g')
    const run = () =>
      expect(cluster.send('FindCoordinator', { coordinatorKeys })).rejects.toThrow('closed the connection')
    const attempt = async () =>
      tickProblem((await measure({ name: 'FindCoordinator', prepare: () => ({ run }) }, states.small)).tickMs)
    let problem = await attempt()
    for (let count = 1; count < ATTEMPTS_MAX && problem !== null; count++) problem = await attempt()
    expect(problem).toBeNull()
  },
  TIMEOUT_MS,
)
