/** Notices that a broker is overloaded, and only then finds its busiest partitions and clients. */
import { isOverloaded, LATE_LOOP, SLOW_DISK } from '@kavka/controller'
import type { Vitals } from '@kavka/controller'
import type { Logger, Scheduler } from '@kavka/kernel'
import { describeStrain, weightOf } from '@kavka/protocol'
import type { OverloadReport, Strain } from '@kavka/protocol'
import { SATURATED_PERCENT } from './loop-meter.ts'
import type { Traffic, TrafficSurvey } from './traffic-survey.ts'

/** An overload is reported when it has lasted for one survey of this length. */
const SURVEY_MS = 4_000
/** Hysteresis: a symptom ends below this share of its threshold, so that a load near the threshold does not flap. */
const RECOVERY_SHARE = 0.75
/** Under a CPU quota the delay jumps between levels, so an event loop that stays busy counts as late for this long. */
const LATE_HOLD_MS = 30_000
const BUSIEST_COUNT = 3

type Busiest = Pick<OverloadReport, 'partitions' | 'clients'>

export interface OverloadWatchDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly survey: TrafficSurvey
}

export class OverloadWatch {
  readonly #deps: OverloadWatchDependencies
  #strain: Strain | null = null
  /** The last time at which the event loop was late in the current overload. */
  #lateAtMs = -Infinity
  /** The start of the current overload, and then the time of its last survey. Set exactly while `#strain` is. */
  #surveyedAtMs: number | null = null
  /** The result of the last survey of the current overload. */
  #busiest: Busiest | null = null

  constructor(dependencies: OverloadWatchDependencies) {
    this.#deps = dependencies
  }

  /** Other readers share it, because the meters count for one survey at a time. */
  get survey(): TrafficSurvey {
    return this.#deps.survey
  }

  get report(): OverloadReport | undefined {
    return this.#strain === null || this.#busiest === null ? undefined : { ...this.#strain, ...this.#busiest }
  }

  measured(vitals: Vitals, utilizationPercent: number): void {
    const { scheduler, survey } = this.#deps
    survey.stopIfIdle()
    this.#strain = strainOf(vitals, utilizationPercent, this.#strain)
    if (this.#strain === null) return this.#end()
    const nowMs = scheduler.monotonicMs()
    if (this.#strain.resource === 'cpu') {
      if (this.#strain.isSlow) this.#lateAtMs = nowMs
      else if (nowMs - this.#lateAtMs < LATE_HOLD_MS) this.#strain = { ...this.#strain, isSlow: true }
    }
    if (this.#surveyedAtMs !== null && nowMs - this.#surveyedAtMs < SURVEY_MS) return
    const traffic = survey.read(SURVEY_MS)
    if (this.#surveyedAtMs !== null && typeof traffic !== 'number') void this.#evaluate(traffic)
    this.#surveyedAtMs = nowMs
  }

  async #evaluate(traffic: Promise<Traffic>): Promise<void> {
    const found = busiestOf(await traffic)
    if (this.#strain === null) return
    if (this.#busiest === null)
      this.#deps.logger.info(
        { event: 'broker-overloaded', reason: this.#strain.resource },
        `This broker is overloaded: ${describeStrain(this.#strain)}. kavka cluster health names the busiest partitions and clients`,
      )
    this.#busiest = found
  }

  #end(): void {
    const { logger } = this.#deps
    if (this.#busiest !== null) logger.info({ event: 'broker-overload-ended' }, 'This broker is no longer overloaded')
    this.#lateAtMs = -Infinity
    this.#surveyedAtMs = this.#busiest = null
  }
}

function strainOf(vitals: Vitals, utilizationPercent: number, before: Strain | null): Strain | null {
  const { diskDelayMs, loopDelayMs, cpuMsPerSecond, work } = vitals
  const isSlowAt = (resource: Strain['resource'], measure: typeof SLOW_DISK): boolean => {
    const share = before?.resource === resource && before.isSlow ? RECOVERY_SHARE : 1
    return isOverloaded(vitals, { ...measure, threshold: share * measure.threshold })
  }
  if (isSlowAt('disk', SLOW_DISK)) {
    const { diskBytesPerSecond: bytesPerSecond, syncsPerSecond } = work
    return { resource: 'disk', isSlow: true, delayMs: diskDelayMs, bytesPerSecond, syncsPerSecond }
  }
  const isSlow = isSlowAt('cpu', LATE_LOOP)
  if (!isSlow && utilizationPercent < SATURATED_PERCENT * (before?.resource === 'cpu' ? RECOVERY_SHARE : 1)) return null
  return { resource: 'cpu', isSlow, delayMs: Math.max(0, loopDelayMs), utilizationPercent, cpuMsPerSecond }
}

function busiestOf({ partitions, clients }: Traffic): Busiest {
  const used = partitions.map(({ topic, partition, growthPerSecond, bytesOutPerSecond }) => ({
    topic,
    partition,
    bytesPerSecond: growthPerSecond + bytesOutPerSecond,
  }))
  return {
    partitions: busiest(used, ({ bytesPerSecond }) => bytesPerSecond),
    clients: busiest(clients, weightOf).map(({ bytesInPerSecond, bytesOutPerSecond, ...client }) => ({
      ...client,
      bytesPerSecond: bytesInPerSecond + bytesOutPerSecond,
    })),
  }
}

function busiest<Item>(items: readonly Item[], loadOf: (item: Item) => number): Item[] {
  return items.toSorted((a, b) => loadOf(b) - loadOf(a)).slice(0, BUSIEST_COUNT)
}
