/** Decides whether the reports of the voters justify fencing a broker before its session timeout. */
import type { NodeId } from '@kavka/protocol'
import { hostOf } from '../metadata/hosts.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { VoterSet } from '../raft/quorum.ts'
import type { LostBroker } from './messages.ts'
import { SILENCE_MS_MIN, UNRESPONSIVE_MS, VOTERS_MIN } from './timing.ts'

/** A voter's report, made at an unknown time between `askedMs` and `receivedMs` on the controller's clock. */
export interface WitnessReport {
  readonly voterId: NodeId
  readonly askedMs: number
  readonly receivedMs: number
  readonly lost: readonly LostBroker[]
}

/** None of the witnesses, which are a majority, received anything from the broker between the two times. */
export interface SilenceEvidence {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  readonly witnesses: readonly NodeId[]
  readonly fromMs: number
  readonly untilMs: number
  /** `host-silent` if the reports also show that the host answered no probe. */
  readonly reason: 'host-silent' | 'unresponsive'
}

/** Returns null unless a majority has lost the broker for `SILENCE_MS_MIN` at the same time. */
export function evidenceAgainst(
  { brokerId, brokerEpoch }: Pick<LostBroker, 'brokerId' | 'brokerEpoch'>,
  reports: readonly WitnessReport[],
  voters: VoterSet,
): SilenceEvidence | null {
  if (voters.ids.length < VOTERS_MIN) return null
  const silences = reports
    .filter(({ voterId }) => voters.has(voterId))
    .flatMap(({ voterId, askedMs, receivedMs, lost }) => {
      const found = lost.find((broker) => broker.brokerId === brokerId && broker.brokerEpoch === brokerEpoch)
      return found === undefined ? [] : { ...found, voterId, fromMs: receivedMs - found.silentMs, untilMs: askedMs }
    })
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .slice(0, voters.majority)
  if (silences.length < voters.majority) return null
  const fromMs = Math.max(...silences.map((silence) => silence.fromMs))
  const untilMs = Math.min(...silences.map((silence) => silence.untilMs))
  if (untilMs - fromMs < SILENCE_MS_MIN) return null
  const witnesses = silences.map(({ voterId }) => voterId).toSorted((a, b) => a - b)
  const reason = silences.every(({ silentMs }) => silentMs < UNRESPONSIVE_MS) ? 'host-silent' : 'unresponsive'
  return { brokerId, brokerEpoch, witnesses, fromMs, untilMs, reason }
}

/**
 * Whether more than half of the hosts with unfenced brokers are overdue. The controllers are then more likely to be cut
 * off than the brokers are to be down, and fencing would take working partitions offline.
 */
export function isMassFailure(image: Pick<MetadataImage, 'brokers'>, isOverdue: (id: NodeId) => boolean): boolean {
  const all = new Set<number>()
  const responsive = new Set<number>()
  for (const { id, fenced } of image.brokers.values()) {
    if (fenced) continue
    all.add(hostOf(image, id))
    if (!isOverdue(id)) responsive.add(hostOf(image, id))
  }
  return responsive.size * 2 < all.size
}
