import { stalledTooLong, stallsBetweenFaults, unavailableTooLong } from '../checkers/availability.ts'
import type { Stall } from '../checkers/availability.ts'
import type { ChaosResult } from './chaos-result.ts'
import { windowOf } from './fault-record.ts'
import { inSyncMinOf } from './run-options.ts'
import type { ChaosOptions, RunLimits } from './run-options.ts'

/** A shorter pause between two faults is listed only if it exceeds the limit. */
const STALL_MS_MIN = 3000

/** The limit applies to the whole run, except during faults that leave too few nodes or replicas for writes. */
export function judgeAvailability(
  { history, faults, startedMs, endedMs }: Pick<ChaosResult, 'history' | 'faults' | 'startedMs' | 'endedMs'>,
  options: Pick<ChaosOptions & RunLimits, 'gapMsMax' | 'everyMs' | 'replicationFactor' | 'topicConfigs'>,
): { stalls: Stall[]; violations: string[] } {
  const { gapMsMax, everyMs, replicationFactor } = options
  const tolerable = faults
    .filter(({ reach }) => reach === 'minority' && replicationFactor > inSyncMinOf(options))
    .map(({ description: name, fromMs, recoveredMs: toMs }) => ({ name, fromMs, toMs }))
  const stallMsMin = Math.min(gapMsMax, STALL_MS_MIN + 2 * everyMs)
  const stalls = stallsBetweenFaults(history, { fromMs: startedMs, toMs: endedMs }, faults.map(windowOf), stallMsMin)
  const violations = [...unavailableTooLong(history, tolerable, gapMsMax), ...stalledTooLong(stalls, gapMsMax)]
  return { stalls, violations }
}
