import { ContainerHealth, PEER_WAIT_MS } from './container-health.ts'

type State = 'ready' | 'waiting' | 'catching up' | 'hung disk'

test.each<[string, State[], boolean[]]>([
  ['a node without peers becomes healthy', ['waiting', 'waiting', 'catching up'], [false, true, true]],
  ['a rolling update waits for the replicas', ['catching up', 'catching up', 'ready'], [false, false, true]],
  ['short elections do not add up', ['waiting', 'catching up', 'waiting'], [false, false, false]],
  ['a lost quorum is not the fault of the node', ['ready', 'waiting', 'catching up'], [true, true, true]],
  ['a hung disk is the fault of the node', ['ready', 'hung disk', 'ready'], [true, false, true]],
])('%s', (_, states, expected) => {
  let step = -1
  const health = new ContainerHealth({
    clock: { monotonicMs: () => step * PEER_WAIT_MS },
    awaitsPeers: () => states[step] === 'waiting',
    hasOwnProblem: () => states[step] === 'hung disk',
  })
  expect(states.map(() => health.check(states[++step] === 'ready'))).toEqual(expected)
})
