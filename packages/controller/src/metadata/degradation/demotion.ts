/** Moves the leaderships of a demoted broker, and then removes it from each ISR that can spare it. */
import type { NodeId } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { canSpare } from '../degradation-part.ts'
import { minInsyncReplicas } from '../effective-configs.ts'
import type { MetadataImage } from '../image.ts'
import { partitionsOn } from '../partition-index.ts'
import { changesForBroker, electionRecords } from '../partitions/partition-changes.ts'
import type { PartitionChangeRecord } from '../records.ts'

/**
 * A broker's lease promises that no successor commits without it. The broker therefore leaves an ISR only if `known`
 * already has the current leader epoch. It holds no lease on metadata older than `known`.
 */
export function demotionRecords(
  context: DecisionContext,
  brokerId: NodeId,
  known: MetadataImage | null,
): PartitionChangeRecord[] {
  const { image, settings } = context
  const inSync = [...partitionsOn(image, brokerId)].filter(({ registration }) => registration.isr.includes(brokerId))
  const led = inSync.filter(({ registration }) => registration.leader === brokerId)
  const spare = inSync.filter(({ topic, registration }) => {
    const { leader, leaderEpoch, partition } = registration
    if (leader === brokerId || leader === null) return false
    const knownEpoch = known?.topics.byId.get(topic.id)?.partitions[partition]?.leaderEpoch ?? 0
    return (
      knownEpoch === leaderEpoch && canSpare(registration, minInsyncReplicas(image, settings, topic.name), brokerId)
    )
  })
  return [
    ...electionRecords(context, led, 'online'),
    ...changesForBroker(context, spare, { brokerId, transition: 'leaves' }),
  ]
}

/** The recently committed images, which show the metadata that a broker's lease can still rest on. */
export class RecentImages {
  readonly #expiryMs: number
  readonly #images: { readonly image: MetadataImage; readonly atMs: number }[] = []

  /** After `expiryMs`, a lease on earlier metadata has certainly expired. */
  constructor(expiryMs: number) {
    this.#expiryMs = expiryMs
  }

  /** `lowestLeaseOffset` is the lowest of all active brokers. No earlier image is needed again. */
  add(image: MetadataImage, lowestLeaseOffset: number, nowMs: number): void {
    const images = this.#images
    if (images.at(-1)?.image !== image) images.push({ image, atMs: nowMs })
    const known = this.knownTo(lowestLeaseOffset, nowMs)
    if (known !== null) while (images[0]!.image !== known) images.shift()
  }

  /** `leaseOffset` is the metadata offset below which the broker has confirmed that it holds no lease. */
  knownTo(leaseOffset: number, nowMs: number): MetadataImage | null {
    const known = this.#images.findLast(
      ({ image, atMs }) => image.offset <= leaseOffset || nowMs - atMs >= this.#expiryMs,
    )
    return known?.image ?? null
  }
}
