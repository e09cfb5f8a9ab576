import { emptyImage } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import { ReadinessProbe } from './readiness.ts'

const OWN = nodeId(1)

type Partition = Partial<PartitionRegistration>

function partition(changes: {
  readonly isr?: number[]
  readonly addingReplicas?: number[]
  readonly leader?: null
}): Partition {
  return { replicas: [1, 2, 3], isr: [1, 2, 3], addingReplicas: [], leader: 2, ...changes } as unknown as Partition
}

interface World {
  readonly probe: ReadinessProbe
  readonly lifecycle: {
    brokerEpoch: number
    isFenced: boolean
    leadershipHold: string | null
    isJoiningQuorum: boolean
  }
  show(...partitions: Partition[]): void
}

function world(...partitions: Partition[]): World {
  let shown = partitions
  const lifecycle = { brokerEpoch: 5, isFenced: false, state: 'running', leadershipHold: null, isJoiningQuorum: false }
  const image = (): MetadataImage =>
    ({
      ...emptyImage,
      topics: { byId: new Map([['orders', { partitions: shown }]]), byName: new Map() },
    }) as unknown as MetadataImage
  const probe = new ReadinessProbe({
    nodeId: OWN,
    hasActiveController: () => true,
    image,
    lifecycle: () => lifecycle as never,
    isJoiningQuorum: () => lifecycle.isJoiningQuorum,
    controllerFailure: () => null,
    replicationProblems: () => [],
  })
  return { probe, lifecycle, show: (...next) => (shown = next) }
}

test('a restarted node is ready once its replicas are in the ISR, and stays ready if one falls behind', () => {
  const { probe, show } = world(partition({ isr: [2, 3] }), partition({ isr: [2] }))
  expect(probe.ask()).toEqual({ ready: false, reasons: ['2 replicas are not in sync yet'] })
  show(partition({ isr: [2, 3] }), partition({}))
  expect(probe.ask().reasons).toEqual(['1 replica is not in sync yet'])
  show(partition({}), partition({}))
  expect(probe.ask()).toEqual({ ready: true, reasons: [] })
  show(partition({ isr: [2, 3] }))
  expect(probe.ask().ready).toBe(true)
})

test.each([
  ['a replica that a reassignment adds', partition({ isr: [2, 3], addingReplicas: [1] })],
  ['an offline partition', partition({ isr: [3], leader: null })],
])('%s does not delay readiness', (_, one) => {
  expect(world(one).probe.ask().ready).toBe(true)
})

test('ISR membership counts only after the broker is unfenced', () => {
  const { probe, lifecycle, show } = world(partition({}))
  lifecycle.isFenced = true
  expect(probe.ask().reasons).toEqual(['fenced: not caught up with the metadata yet'])
  lifecycle.isFenced = false
  show(partition({ isr: [2, 3] }))
  expect(probe.ask().ready).toBe(false)
})

test('a restarted node waits until it may lead, and a later hold leaves it ready', () => {
  const { probe, lifecycle } = world(partition({}))
  const readyWith = (hold: string | null): boolean => ((lifecycle.leadershipHold = hold), probe.ask().ready)
  expect(['unreachable', null, 'unreachable'].map(readyWith)).toEqual([false, true, true])
})

test('a controller that replaces its lost disk is not ready until it votes', () => {
  const { probe, lifecycle } = world(partition({}))
  lifecycle.isJoiningQuorum = true
  expect(probe.ask().reasons).toEqual(['this controller has not joined the voters yet'])
})

test('a broker awaits only connections if it is in sync and its peers cannot reach it', () => {
  const { probe, lifecycle, show } = world(partition({ isr: [2, 3] }))
  lifecycle.leadershipHold = 'broker 2 cannot connect to broker 1'
  expect(probe.awaitsOnlyConnections()).toBe(false)
  show(partition({}))
  expect(probe.awaitsOnlyConnections()).toBe(true)
  for (const hold of ['the IP address of broker 1 has changed', 'broker 2 has not connected to broker 1 yet', null]) {
    lifecycle.leadershipHold = hold
    expect(probe.awaitsOnlyConnections()).toBe(false)
  }
})
