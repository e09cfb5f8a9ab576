/** The entry point of the bundle that `kavka/testing` and `kavka chaos app` share. Only `startCluster` is public. */
export { startCluster } from '../testing.ts'
export { startSandbox } from './start-sandbox.ts'
