/**
 * Distinguishes a group that has moved here from one that was only tried on the copy. Both have their own higher
 * offsets here. A moved group has stopped in the source before its first local commit. A group that still runs there
 * afterwards has not processed the records in between, so it would skip them after a cutover.
 */
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import type { Comparison, SourceGroup } from './group-status.ts'
import { MarkedNames } from './ledger.ts'

/** `sourceSum` is the sum of the group's offsets in the source when the link first saw the higher local ones. */
type Move = readonly [groupId: string, topic: string, sourceSum: number]

/** It equals no sum, so the group counts as tried until its local offsets are no longer higher. */
const TRIED = -1

/** Use one instance for one round. */
export class TrialGroups {
  readonly #marks: MarkedNames
  readonly #previous: ReadonlyMap<string, SourceGroup> | null
  /** By group and topic. */
  readonly #sums = new Map<string, Map<string, number>>()

  /** `previous` has the source's groups in the previous round, and is null in the first round of a runner. */
  constructor(ports: LinkPorts, link: LinkRecord, previous: ReadonlyMap<string, SourceGroup> | null) {
    this.#marks = new MarkedNames(ports, link, 'moved-offsets')
    this.#previous = previous
    for (const [groupId, topic, sum] of this.#marks.entries.map((name) => JSON.parse(name) as Move))
      this.#sumsOf(groupId).set(topic, sum)
  }

  /** Adds the topics in which the group was tried to its `skippedTopics`. */
  review(group: SourceGroup, comparison: Comparison): Comparison {
    const sums = this.#sumsOf(group.groupId)
    const tried: string[] = []
    // The mark of a topic without offsets in the source stays, because an ACL can hide them.
    for (const topic of new Set(group.offsets.map((one) => one.topic))) {
      if (!comparison.ownHigherTopics.includes(topic)) {
        sums.delete(topic)
        continue
      }
      const sum = offsetSum(group, topic)
      const runsInSource = group.hasSourceMembers && group.subscribedTopics?.includes(topic) === true
      const isTried = runsInSource || sum !== (sums.get(topic) ?? this.#sumBeforeMove(group, topic, comparison))
      sums.set(topic, isTried ? TRIED : sum)
      if (isTried) tried.push(topic)
    }
    return {
      ...comparison,
      aheadTopics: comparison.aheadTopics.filter((topic) => !tried.includes(topic)),
      skippedTopics: [...new Set([...comparison.skippedTopics, ...tried])],
    }
  }

  /** Drops the marks of the groups that this cluster no longer has. */
  store(localGroups: ReadonlyMap<string, unknown>): Promise<void> {
    const moves = [...this.#sums].flatMap(([groupId, sums]) =>
      localGroups.has(groupId) ? Array.from(sums, ([topic, sum]): Move => [groupId, topic, sum]) : [],
    )
    return this.#marks.set(moves.map((move) => JSON.stringify(move)))
  }

  /** After a pause or a restart, the order of the commits is unknown. Only local members then show a move. */
  #sumBeforeMove(group: SourceGroup, topic: string, { hasLocalMembers }: Comparison): number {
    if (this.#previous !== null) return offsetSum(this.#previous.get(group.groupId), topic)
    return hasLocalMembers ? offsetSum(group, topic) : TRIED
  }

  #sumsOf(groupId: string): Map<string, number> {
    return this.#sums.getOrInsertComputed(groupId, () => new Map())
  }
}

function offsetSum(group: SourceGroup | undefined, topic: string): number {
  return (group?.offsets ?? []).reduce((sum, one) => sum + (one.topic === topic ? one.offset : 0), 0)
}
