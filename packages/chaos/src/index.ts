/** Chaos tests of a cluster and of an application. */
export { EXIT_CODES } from './outcome.ts'
export type { Outcome } from './outcome.ts'
