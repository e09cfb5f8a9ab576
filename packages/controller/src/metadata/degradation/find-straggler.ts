/**
 * The rule that tells a sick broker from a busy one. It has no state.
 *
 *   A broker is a straggler if it is late for 20% of the time, and five times as much as the other brokers.
 */
import type { LateShare } from './late-shares.ts'
import type { Finding, ObservedBroker } from './observed-broker.ts'
import { causeOfLateness } from './symptoms.ts'
import { LATE_PERCENT, OUTLIER_RATIO, WINDOW_MS } from './thresholds.ts'

/** A demoted broker explains the lateness of its links. */
const isOpen = ({ leader, replica }: LateShare): boolean => !leader.isDemoted && !replica.isDemoted

/** Names one broker. The next one follows when that one is demoted. `hostsMax` hosts can be sick at the same time. */
export function findStraggler(
  shares: LateShare[],
  stallMsMin: number,
  hostsMax: number,
): [ObservedBroker, Finding] | null {
  const worstFirst = shares.filter(isOpen).toSorted((a, b) => b.latePercent - a.latePercent)
  const byHost = [...Map.groupBy(worstFirst, ({ suspect }) => suspect.host).values()]
  const late = shares.filter(({ latePercent }) => latePercent >= LATE_PERCENT)
  const candidates = [...new Set(late.flatMap(({ causes }) => causes))].flatMap((broker) => {
    const own = late.filter(({ causes }) => causes.includes(broker))
    const peers = new Set(
      own.flatMap(({ leader, replica }) => [leader.id, replica.id]).filter((id) => id !== broker.id),
    )
    const percent = Math.max(0, ...own.filter(isOpen).map(({ latePercent }) => latePercent))
    if (percent === 0 || (peers.size < 2 && !own.some(({ suspect }) => suspect === broker))) return []
    const stallMs = Math.max(...own.map((one) => one.stallMs))
    const isHalted = stallMs >= stallMsMin && own.some((one) => isOpen(one) && one.stallMs > 0)
    const isOthers = ({ causes }: LateShare): boolean => causes.every(({ host }) => host !== broker.host)
    const rivals = byHost.filter((ofHost) => OUTLIER_RATIO * (ofHost.find(isOthers)?.latePercent ?? 0) > percent)
    // A stall needs no comparison.
    if (!isHalted && rivals.length >= Math.max(1, hostsMax)) return []
    const isUnreachable = own.some(({ suspect, replica }) => suspect === broker && replica !== broker)
    // Demoting either end of one link helps. A demoted controller would cost an election.
    const rank = [isHalted, peers.size, isUnreachable, !broker.isController, broker.id].map(Number)
    return { broker, peers, isHalted, rank, value: stallMs || (percent * WINDOW_MS) / 100 }
  })
  const [found] = candidates.toSorted((a, b) => b.rank.map((value, at) => value - a.rank[at]!).find(Boolean) ?? 0)
  if (found === undefined) return null
  const { broker, value, isHalted } = found
  const peers = [...found.peers].toSorted((a, b) => a - b)
  const symptom = causeOfLateness(broker.vitals, stallMsMin) ?? { cause: 'replication', value, peers }
  return [broker, { symptom, kind: isHalted || symptom.cause === 'disk-hung' ? 'halted' : 'slow' }]
}
