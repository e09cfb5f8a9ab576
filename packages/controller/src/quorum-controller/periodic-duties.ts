/** The timers of the active controller. */
import { every } from '@kavka/kernel'
import type { BrokerConfig, Scheduler, TimerHandle } from '@kavka/kernel'
import type { BrokerRegistration } from '../metadata/image.ts'

const TOPIC_CHECK_INTERVAL_MS = 1_000
const RECOVERY_CHECK_INTERVAL_MS_MAX = 1_000
const SESSION_CHECK_INTERVAL_MS_MAX = 1_000
/** Time allowed for reading heartbeats that have already arrived. */
const READ_MS = 20

export interface PeriodicDuties {
  expiredBrokers(): readonly BrokerRegistration[]
  fence(broker: BrokerRegistration): void
  recover(): void
  /** The upkeep of the optional features and of the replication defaults. */
  tendTopics(): void
  electPreferred(): void
}

export function startPeriodicDuties(config: BrokerConfig, scheduler: Scheduler, duties: PeriodicDuties): TimerHandle[] {
  const sessionCheckMs = Math.min(SESSION_CHECK_INTERVAL_MS_MAX, config.brokerSessionTimeoutMs / 4)
  const recoveryCheckMs = Math.min(RECOVERY_CHECK_INTERVAL_MS_MAX, config.uncleanLeaderElectionIntervalMs)
  const timers = [
    every(scheduler, sessionCheckMs, () => fenceExpiredBrokers(scheduler, duties)),
    every(scheduler, recoveryCheckMs, () => duties.recover()),
    every(scheduler, TOPIC_CHECK_INTERVAL_MS, () => duties.tendTopics()),
  ]
  if (!config.autoLeaderRebalanceEnable) return timers
  return [...timers, every(scheduler, config.leaderImbalanceCheckIntervalSeconds * 1000, () => duties.electPreferred())]
}

/**
 * After a process pause, the overdue timer fires before queued heartbeats are read, and all sessions look expired.
 * Sessions are therefore checked again after a short delay.
 */
function fenceExpiredBrokers(scheduler: Scheduler, duties: PeriodicDuties): void {
  if (duties.expiredBrokers().length === 0) return
  scheduler.after(READ_MS, () => {
    for (const broker of duties.expiredBrokers()) duties.fence(broker)
  })
}
