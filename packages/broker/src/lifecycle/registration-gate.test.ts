import { emptyImage } from '@kavka/controller'
import type { MetadataImage, MetadataPublisher } from '@kavka/controller'
import { silentLogger } from '@kavka/kernel'
import { nodeId } from '@kavka/protocol'
import { RegistrationGate } from './registration-gate.ts'

const noChanges = {
  topicsCreatedOrChanged: new Set<never>(),
  topicsDeleted: new Map<never, never>(),
  brokersChanged: new Set<never>(),
  configsChanged: new Set<never>(),
  featuresChanged: false,
}

/** Creates a gate with a loader that publishes on demand. */
function setUp() {
  const applied: number[] = []
  const warn = jest.fn()
  const publishers: MetadataPublisher[] = []
  const state = { brokerEpoch: -1, image: emptyImage as MetadataImage }
  const gate = new RegistrationGate({
    loader: {
      addPublisher: (publisher) => void publishers.push(publisher),
      get publishedImage() {
        return state.image
      },
    },
    logger: { ...silentLogger, warn },
    voterIds: () => [nodeId(7)],
    brokerEpoch: () => state.brokerEpoch,
    publisher: { publish: ({ offset }) => void applied.push(offset) },
  })
  const publish = (offset: number, features = new Map<string, number>()): void => {
    const previous = state.image
    state.image = { ...emptyImage, offset, features }
    gate.publish()
    for (const publisher of publishers) publisher.publish(state.image, noChanges, previous)
  }
  return { gate, state, applied, publish, warn }
}

test('publishes nothing from before the registration', () => {
  const { gate, state, applied, publish } = setUp()
  publish(5)
  publish(90)
  expect(applied).toEqual([])
  state.brokerEpoch = 100
  publish(99)
  expect(gate.appliedOffset).toBe(-1)
  expect(applied).toEqual([])
})

test('publishes the image that contains the registration and all later ones', () => {
  const { gate, state, applied, publish } = setUp()
  state.brokerEpoch = 100
  publish(100)
  expect(gate.appliedOffset).toBe(100)
  publish(101)
  expect(applied).toEqual([100, 101])
  expect(gate.appliedOffset).toBe(101)
})

test('publishes nothing below format level 5', () => {
  const { state, applied, publish } = setUp()
  state.brokerEpoch = 100
  publish(100, new Map([['metadata.version', 30]]))
  publish(101, new Map([['kavka.format.level', 5]]))
  expect(applied).toEqual([101])
})

test('names a voter that has never registered while the migration waits', () => {
  const { state, publish, warn } = setUp()
  state.brokerEpoch = 100
  publish(100, new Map([['metadata.version', 30]]))
  expect(warn.mock.calls).toEqual([[expect.anything(), expect.stringMatching(/nodes 7 .* empty directories/)]])
})

test('opens when the registration response arrives after its record', () => {
  const { gate, state, applied, publish } = setUp()
  publish(100)
  state.brokerEpoch = 100
  gate.openWhenRegistered()
  expect(gate.appliedOffset).toBe(-1)
  publish(101)
  expect(applied).toEqual([101])
  expect(gate.appliedOffset).toBe(101)
})
