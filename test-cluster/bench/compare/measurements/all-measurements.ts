import type { Measurement } from '../measurement.ts'
import { classicGroup } from './classic-group.ts'
import { coldStart } from './cold-start.ts'
import { compacted } from './compacted.ts'
import { connectionMeasurements } from './connections.ts'
import { consumeCaughtUp } from './consume-caught-up.ts'
import { consume, consumeCold, consumeFanOut } from './consume.ts'
import { endToEnd, endToEndDefaults, endToEndPaced } from './end-to-end.ts'
import { failover, restart } from './failover.ts'
import { growthMeasurements } from './growth.ts'
import { idle } from './idle.ts'
import { nodeClient } from './node-client.ts'
import { producePaced } from './produce-paced.ts'
import { produceMeasurements } from './produce.ts'
import { fixedProduction, limitedProduction, production } from './production.ts'
import { recovery } from './recovery.ts'
import { roundRobinMeasurements } from './round-robin.ts'
import { securityMeasurements } from './security.ts'
import { transactions } from './transactions.ts'

/** All measurements in table order, which is also the execution order within a phase. */
export const allMeasurements: readonly Measurement[] = [
  ...roundRobinMeasurements,
  limitedProduction,
  ...produceMeasurements,
  producePaced,
  consume,
  consumeCaughtUp,
  consumeFanOut,
  consumeCold,
  endToEnd,
  ...endToEndPaced,
  endToEndDefaults,
  production,
  fixedProduction,
  ...transactions,
  compacted,
  classicGroup,
  nodeClient,
  ...securityMeasurements,
  idle,
  coldStart,
  restart,
  failover,
  recovery,
  ...growthMeasurements,
  ...connectionMeasurements,
]
