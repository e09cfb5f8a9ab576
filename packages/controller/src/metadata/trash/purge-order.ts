/** Decides which deleted topics stay when the trash is full. */
import type { MetadataImage } from '../image.ts'
import { tierBytes, tierOf } from '../tiers-part.ts'
import type { TrashEntry } from './trash-part.ts'

const TOPICS_PER_NAME = 10

export interface RankedEntry {
  readonly entry: TrashEntry
  /** The topic is empty, or many later topics had its name. Test suites delete such topics in large numbers. */
  readonly isExpendable: boolean
}

/** Returns the entry to keep longest first. Purged entries come last, so they never displace a restorable topic. */
export function rankedEntries(image: MetadataImage): RankedEntry[] {
  const newestFirst = [...image.trash.values()].toSorted(
    (one, other) => other.topic.deletedAtMs - one.topic.deletedAtMs,
  )
  const countByName = new Map<string, number>()
  const valuable: RankedEntry[] = []
  const expendable: RankedEntry[] = []
  const purged: RankedEntry[] = []
  for (const entry of newestFirst) {
    if (entry.state === 'purged') purged.push({ entry, isExpendable: true })
    else if (isEmpty(entry) && tierBytes(tierOf(image, entry.topic.topicId)) === 0)
      expendable.push({ entry, isExpendable: true })
    else {
      const count = (countByName.get(entry.topic.name) ?? 0) + 1
      countByName.set(entry.topic.name, count)
      if (count > TOPICS_PER_NAME) expendable.push({ entry, isExpendable: true })
      else valuable.push({ entry, isExpendable: false })
    }
  }
  return [...valuable, ...expendable, ...purged]
}

/** A broker that has not reported yet may have records. */
function isEmpty({ brokerIds, reports }: TrashEntry): boolean {
  return brokerIds.every((id) => reports.get(id)?.replicas.every(({ sizeBytes }) => sizeBytes === 0) === true)
}
