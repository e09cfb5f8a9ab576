import type { Measurement } from '../measurement.ts'
import { classicGroup } from './classic-group.ts'
import { coldStart } from './cold-start.ts'
import { compacted } from './compacted.ts'
import { connectionMeasurements } from './connections.ts'
import { consume, consumeCold } from './consume.ts'
import { failover, restart } from './failover.ts'
import { growthMeasurements } from './growth.ts'
import { idle } from './idle.ts'
import { limitedDiskMeasurements } from './limited-disk.ts'
import { produceMeasurements } from './produce.ts'
import { consumeTls, production } from './production.ts'
import { recovery } from './recovery.ts'
import { transactions } from './transactions.ts'

/** All measurements in table order, which is also the execution order within a phase. */
export const allMeasurements: readonly Measurement[] = [
  ...produceMeasurements,
  consume,
  consumeCold,
  consumeTls,
  ...limitedDiskMeasurements,
  production,
  transactions,
  compacted,
  classicGroup,
  idle,
  coldStart,
  restart,
  failover,
  recovery,
  ...growthMeasurements,
  ...connectionMeasurements,
]
