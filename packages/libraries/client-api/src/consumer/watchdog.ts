/** Enforces the deadline of a session's handlers, and logs why the session makes no progress. */
import type { Consumer, Obstacle, OffsetToCommit } from '@kavka/client'
import { every } from '@kavka/kernel'
import type { TimerHandle } from '@kavka/kernel'
import { HANDLER_TIMEOUT_ADVICE } from '../base/handler-timeout.ts'
import type { HandlerTimeout } from '../base/handler-timeout.ts'
import { StallLog } from '../base/stall-log.ts'
import type { Logger } from '../types/logger.ts'
import { keyOf } from './controls.ts'
import type { Dispatcher } from './dispatcher.ts'

const INTERVAL_MS_MAX = 2_000
const CHECKS_PER_TIMEOUT = 8

interface WatchdogDeps {
  readonly core: Consumer
  readonly dispatcher: Dispatcher
  readonly handlerTimeout: HandlerTimeout
  readonly logger: Logger
  /** Expires all running batches, and leaves the group. */
  readonly expire: () => void
}

export function startWatchdog({ core, dispatcher, handlerTimeout, logger, expire }: WatchdogDeps): TimerHandle {
  const { scheduler } = core.client
  const { sessionTimeoutMs, groupId } = core.config
  const stalls = new StallLog({ warn: (message) => logger.warn(message, { groupId }) }, sessionTimeoutMs)
  const intervalMs = Math.min(INTERVAL_MS_MAX, Math.min(handlerTimeout.ms, sessionTimeoutMs) / CHECKS_PER_TIMEOUT)
  return every(scheduler, intervalMs, () => {
    const nowMs = scheduler.monotonicMs()
    const stalled = [...dispatcher.batches].filter((batch) => batch.stalledMs(nowMs) > 0)
    const late = stalled.filter((batch) => !batch.isExpired && batch.stalledMs(nowMs) >= handlerTimeout.ms)
    for (const { current } of late) {
      logger.error(
        `The handler of ${textOf(current)} has made no progress for ${handlerTimeout.ms} ms. The consumer leaves the group until the handler returns, and the record will be redelivered. ${HANDLER_TIMEOUT_ADVICE}`,
        { groupId, ...current, offset: String(current.offset) },
      )
    }
    if (late.length > 0) expire()
    const isOutside = stalled.some(({ isExpired }) => isExpired)
    const reason = `the handler has not returned${isOutside ? ', so the consumer stays out of its group' : ''}`
    const handlers = stalled.map(({ current }) => ({ subject: textOf(current), reason }))
    stalls.update(isOutside ? handlers : [...handlers, ...unresolved(dispatcher), ...core.obstacles], nowMs)
  })
}

function unresolved({ partitions }: Dispatcher): Obstacle[] {
  return partitions
    .filter(({ isStuck, isPaused, ownership }) => isStuck && !isPaused && ownership === 'owned')
    .map(({ partition, next }) => ({
      subject: textOf({ ...partition, offset: next! }),
      reason: 'the last call of the handler resolved no offset',
    }))
}

function textOf(record: OffsetToCommit): string {
  return `${keyOf(record)} at offset ${record.offset}`
}
