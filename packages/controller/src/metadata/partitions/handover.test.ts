import { TestCluster } from '../../testing/test-cluster.ts'
import { HANDOVER_FEATURE } from '../features/handover.ts'

/** Broker 1 leads the topic, and confirms no handover by itself. */
function clusterWith(prepare: (cluster: TestCluster) => void = () => {}): TestCluster {
  const cluster = new TestCluster()
  cluster.confirmsHandovers = false
  prepare(cluster)
  for (const id of [1, 2, 3]) if (!cluster.image.brokers.has(id as never)) cluster.start(id)
  cluster.createTopic('t', [[1, 2, 3]])
  cluster.heartbeat(1, { shutDown: true })
  return cluster
}

function stateOf(cluster: TestCluster): object {
  const { leader, isr, handover } = cluster.partition('t')
  return { leader, isr, successor: handover?.successor }
}

test.each(['ready', 'timed-out'] as const)('a stopping broker leads until its handover is %s', (outcome) => {
  const cluster = clusterWith()
  expect(cluster.heartbeat(1, { shutDown: true }).shouldShutDown).toBe(false)
  expect(stateOf(cluster)).toEqual({ leader: 1, isr: [1, 2, 3], successor: 2 })
  cluster.endHandovers(outcome)
  expect(stateOf(cluster)).toEqual({ leader: 2, isr: [2, 3] })
})

test('a successor that is fenced is replaced by another', () => {
  const cluster = clusterWith()
  cluster.heartbeat(2, { fence: true })
  expect(stateOf(cluster)).toEqual({ leader: 1, isr: [1, 3], successor: 3 })
})

test('a leader is replaced at once while a controller of an older release is registered', () => {
  const cluster = clusterWith((mixed) => mixed.registerController(9, HANDOVER_FEATURE.name))
  expect(stateOf(cluster)).toEqual({ leader: 2, isr: [2, 3] })
})

test('a leader of an older release is replaced at once', () => {
  const cluster = clusterWith((mixed) => {
    mixed.register(1, { lacks: HANDOVER_FEATURE.name })
    mixed.heartbeat(1)
  })
  expect(stateOf(cluster)).toEqual({ leader: 2, isr: [2, 3] })
})
