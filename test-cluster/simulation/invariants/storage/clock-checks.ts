/** S14: while the voters can outvote the only wrong clock, retention deletes no record before its true time. */
import type { ObservedReplica } from '../../node/observed-logs.ts'
import type { World } from '../../world/world.ts'

/** False after a fault that no majority can correct: several wrong clocks, a small skew, or drift. */
export function isTrueTimeKnown({ probes }: World): boolean {
  return !probes.counts.get('clock jumped') && !probes.counts.get('clock rate changed')
}

/** Call it when retention has advanced the log start offset from `fromOffset`. */
export function judgeExpiry(world: World, { nodeId, log, shadow }: ObservedReplica, fromOffset: number): void {
  const { retentionMs, retentionBytes } = log.config
  if (retentionBytes >= 0 || !isTrueTimeKnown(world)) return
  const expiredMs = world.scheduler.wallMs() - retentionMs
  const fresh = shadow.batches.find(
    ({ base, last, timestampMs }) => base >= fromOffset && last < log.logStartOffset && timestampMs > expiredMs,
  )
  world.judge('S14 OneClockExpiresNothing', fresh === undefined, {
    node: nodeId,
    ...log.topicPartition,
    offset: fresh?.base ?? -1,
    expiredMs,
  })
}
