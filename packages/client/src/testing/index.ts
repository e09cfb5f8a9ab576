/** Fixtures for the tests of packages that build on the client. */
export { allVersions, metadataOf, MockBroker } from './mock-broker.ts'
export { skippingClock } from './skipping-clock.ts'
export { scriptedTopics } from './scripted-topics.ts'
